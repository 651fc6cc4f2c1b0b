---
# Deploys the Celery workers (group agents), the autoscaler (all Swarm nodes) and Flower (group flower). Needs RabbitMQ and Redis.
# All three also have the tag runtime, because a new runtime package restarts them.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml

- name: Install the runtime package and the Celery workers
  hosts: "{{ groups['agents'] | default([]) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  roles:
    - role: sutazai.platform.runtime
      when: __runtime_environment is undefined # once for each host and run
      tags: &celery [workers, runtime, celery]
    - role: sutazai.platform.celery
      tags: *celery
  post_tasks:
    - name: Find the hosts whose workers need a restart
      ansible.builtin.group_by:
        key: "celery_restart_{{ __celery_service.restart_needed | ternary('needed', 'not_needed') }}"
      changed_when: false # a group in memory
      tags: *celery

- name: Restart the reconfigured Celery workers and verify all workers
  ansible.builtin.import_playbook: parts/restart/workers.yml
  tags: *celery

- name: Install the autoscaler on every Swarm node
  hosts: &nodes "{{ groups['swarm_managers'] | default([]) | union(groups['agents'] | default([])) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  roles:
    - role: sutazai.platform.runtime
      when: __runtime_environment is undefined # once for each host and run
      tags: &autoscaler [workers, runtime, autoscaler]
    - role: sutazai.platform.autoscaler
      tags: *autoscaler

- name: Verify the autoscaler
  ansible.builtin.import_playbook: parts/verify.yml
  vars: {verify_role: autoscaler, verify_hosts: *nodes}
  tags: *autoscaler

- name: Install Flower
  hosts: &flowers "{{ groups['flower'] | default([]) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  roles:
    - role: sutazai.platform.runtime
      when: __runtime_environment is undefined # once for each host and run
      tags: &flower [workers, runtime, flower]
    - role: sutazai.platform.flower
      tags: *flower

- name: Verify Flower
  ansible.builtin.import_playbook: parts/verify.yml
  vars: {verify_role: flower, verify_hosts: *flowers}
  tags: *flower

---
# Deploys the Celery workers.
- name: Install the runtime package and the Celery workers
  hosts: "{{ 'agents' | sutazai.platform.existing_groups(groups) }}"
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
  ansible.builtin.import_playbook: ../restart/workers.yml
  tags: *celery

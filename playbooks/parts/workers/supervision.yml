---
# Deploys the autoscaler and Flower.
- name: Install the autoscaler on every Swarm node
  hosts: &nodes "{{ ['swarm_managers', 'agents'] | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  roles:
    - role: sutazai.platform.runtime
      when: __runtime_environment is undefined # once for each host and run
      tags: &autoscaler [workers, runtime, autoscaler]
    - role: sutazai.platform.autoscaler
      tags: *autoscaler

- name: Verify the autoscaler
  ansible.builtin.import_playbook: ../verify.yml
  vars: {verify_role: autoscaler, verify_hosts: *nodes}
  tags: *autoscaler

- name: Install Flower
  hosts: &flowers "{{ 'flower' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  roles:
    - role: sutazai.platform.runtime
      when: __runtime_environment is undefined # once for each host and run
      tags: &flower [workers, runtime, flower]
    - role: sutazai.platform.flower
      tags: *flower

- name: Verify Flower
  ansible.builtin.import_playbook: ../verify.yml
  vars: {verify_role: flower, verify_hosts: *flowers}
  tags: *flower

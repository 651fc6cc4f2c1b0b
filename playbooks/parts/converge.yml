---
# Deploys a simple component: applies its role, restarts hosts with a pending restart one at a time, and verifies the role.
#   converge_role     the role, and a tag
#   converge_layer    a second tag: the name of the importing playbook
#   converge_group    the inventory group. If it is missing or empty, nothing runs
#   converge_cluster  a group. Nothing runs while one of its hosts is down
#   converge_restart  false if the role restarts its daemon itself. Otherwise the role registers the result of clustered_service as __<role>_service
# Don't put tags on the import. They would become play tags, and a run with a tag such as chroma_install would then gather no facts.
- name: "Install and configure {{ converge_role | default('nothing') }}"
  hosts: &hosts >-
    {{ [] if groups[converge_cluster | default('')] | default([]) | intersect(groups['platform_down'] | default([]))
       else [converge_group | default('')] | sutazai.platform.existing_groups(groups) }}
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  gather_subset: [min, network, hardware, virtual]
  roles:
    # Listed, not included, so that the role's own tags can be selected. The default is for a syntax check of this file alone.
    - role: "sutazai.platform.{{ converge_role | default('base') }}"
      tags: &tags ["{{ converge_layer | default('base') }}", "{{ converge_role | default('base') }}"]
  post_tasks:
    - name: Find the hosts that need a restart
      ansible.builtin.group_by:
        key: "{{ converge_role }}_restart_{{ 'needed' if __services | selectattr('restart_needed') | list else 'not_needed' }}"
      changed_when: false # a group in memory
      when: converge_restart | default(true)
      vars:
        __service: "{{ lookup('ansible.builtin.vars', '__' ~ converge_role ~ '_service') }}"
        __services: "{{ __service.results | default([__service]) }}"
      tags: *tags

- name: "Rolling restart: {{ converge_role | default('nothing') }}"
  hosts: "{{ [converge_role | default('') ~ '_restart_needed'] | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false # the first play has them
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Silence this host's alerts and restart the service
      ansible.builtin.include_tasks:
        file: tasks/restart_quietly.yml
        apply: {tags: *tags}
      vars:
        restart_roles: ["{{ converge_role }}"]
      tags: *tags

- name: "Verify: {{ converge_role | default('nothing') }}"
  hosts: *hosts
  become: true
  gather_facts: false # the first play has them
  tasks:
    - name: Run the role's health check
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ converge_role }}"
        tasks_from: verify
        rolespec_validate: false # an earlier play has validated the role's variables
        apply: {tags: *tags}
      tags: *tags

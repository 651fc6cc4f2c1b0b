---
# What is due, whether it may be, and everything on the hosts that it needs. Imported by rolling_upgrade.yml.
- name: Validate the options of the rolling upgrade
  hosts: all
  gather_facts: false
  become: false
  vars:
    rolling_upgrade_component: all
    __components: "{{ groups | sutazai.platform.roles_with('upgrade_plan', '') | map(attribute='operated_as') | unique | list }}"
  tasks:
    - name: Fail if --tags is used
      ansible.builtin.assert:
        that: "'all' in ansible_run_tags"
        quiet: true
        fail_msg: >-
          This playbook does not support --tags. Select a component with -e rolling_upgrade_component=NAME, where NAME is one of
          {{ __components | join(', ') }}. Nothing was upgraded.
      run_once: true # noqa: run-once[task] the same for all
      tags: always
    - name: Validate rolling_upgrade_component
      ansible.builtin.assert:
        that: rolling_upgrade_component in ['all'] + __components
        quiet: true
        fail_msg: >-
          rolling_upgrade_component is '{{ rolling_upgrade_component }}'. Set it to all or to one of {{ __components | join(', ') }}. Nothing was upgraded.
      run_once: true # noqa: run-once[task] the same for all
    - name: Select the services to upgrade on this host
      ansible.builtin.set_fact:
        __upgrade_plan: []
        __upgrade_roles: >-
          {{ groups | sutazai.platform.roles_with('upgrade_plan', inventory_hostname)
             | selectattr('operated_as', 'in', __components if rolling_upgrade_component == 'all' else [rolling_upgrade_component])
             | map(attribute='role') | list }}

- name: Validate the upgrade and download the new versions
  hosts: all
  any_errors_fatal: true
  become: true
  gather_subset: [min, network, hardware, virtual]
  tasks:
    - name: Read the versions of each service
      ansible.builtin.include_tasks: ../tasks/upgrade_look.yml
      loop: "{{ __upgrade_roles }}"
      loop_control:
        loop_var: upgrade_role
    - name: Collect the versions from all hosts
      ansible.builtin.set_fact:
        __upgrade_before: "{{ dict(ansible_play_hosts_all | zip(ansible_play_hosts_all | map('extract', hostvars, '__upgrade_plan'))) }}"
      run_once: true # noqa: run-once[task] the same for all
    - name: Fail if an upgrade path is not supported
      ansible.builtin.assert:
        that: __judgement.problems | length == 0
        quiet: true
        fail_msg: "{{ __judgement.problems }}"
      vars:
        __judgement: "{{ __upgrade_before | sutazai.platform.upgrade_plan }}"
      run_once: true # noqa: run-once[task] all hosts in one message
    - name: Print the pending upgrades
      ansible.builtin.debug:
        msg: "{{ (__upgrade_before | sutazai.platform.upgrade_plan).lines }}"
      run_once: true # noqa: run-once[task] only says something
    - name: Download the packages
      sutazai.platform.package_upgrade:
        name: "{{ upgrade_found.targets }}"
        state: downloaded
      loop: "{{ __upgrade_plan | selectattr('targets') }}"
      loop_control:
        loop_var: upgrade_found
        label: "{{ upgrade_found.unit }}"
    - name: Download the Consul binary
      ansible.builtin.include_role:
        name: sutazai.platform.consul
        tasks_from: upgrade_stage
      when: __upgrade_plan | selectattr('role', 'equalto', 'consul') | selectattr('upgrade_due') | list | length > 0
    - name: Find the services that an interrupted run left stopped or drained
      ansible.builtin.group_by:
        key: "{{ upgrade_found.role }}_upgrade_{{ 'down' if upgrade_found.due and __left else 'none' }}"
      changed_when: false # a group in memory
      vars:
        __left: "{{ not upgrade_found.active or upgrade_found.drained }}"
      loop: "{{ __upgrade_plan }}"
      loop_control:
        loop_var: upgrade_found
        label: "{{ upgrade_found.unit }}"

# They aren't serving, so there is nothing to lose, and without them no other could be spared.
- name: Upgrade the stopped or drained services first
  hosts: >-
    {{ groups | sutazai.platform.roles_with('upgrade_plan', '') | map(attribute='role') | map('regex_replace', '$', '_upgrade_down')
       | sutazai.platform.existing_groups(groups) }}
  become: true
  gather_subset: [min, network, hardware, virtual]
  serial: 1
  tasks:
    - name: Upgrade and start the service
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ upgrade_role }}"
        tasks_from: upgrade
      loop: "{{ __due | rejectattr('active') | list | union(__due | selectattr('drained') | list) | map(attribute='role') | list }}"
      vars:
        __due: "{{ __upgrade_plan | selectattr('due') | list }}"
      loop_control:
        loop_var: upgrade_role

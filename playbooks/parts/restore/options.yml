---
# Validates the options of restore.yml. The play connects to no host, but has hosts so that it runs with --limit.
- name: Validate the restore options
  hosts: "{{ lookup('sutazai.platform.within_limits', 'localhost:all') }}"
  gather_facts: false
  run_once: true
  any_errors_fatal: true
  vars:
    __component: "{{ __restore_only | default(restore_component | default('')) }}"
    __restorable: "{{ groups | sutazai.platform.roles_with('restore', '') | map(attribute='role') | list }}"
    __stores: "{{ groups | sutazai.platform.roles_with('backup', '') | selectattr('role', 'in', __restorable) | items2dict('backup_name', 'group') }}"
    __group: "{{ 'postgresql' if __component == 'postgresql' else __stores[__component] }}"
    __names: "{{ hostvars[groups['all'] | first | default('localhost')].applications | default([], true) | map(attribute='name') | list }}"
    __postgresql_options:
      restore_target_time: "{{ restore_target_time | default('') }}"
      restore_target_timeline: "{{ restore_target_timeline | default('') }}"
      restore_set: "{{ restore_set | default('') }}"
      restore_host: "{{ restore_host | default('') if __component != 'applications' else '' }}"
    __ignored: >-
      {{ ({'restore_from': restore_from | default('')} if __component == 'postgresql' else __postgresql_options)
         | dict2items | selectattr('value') | map(attribute='key') | list }}
  tasks:
    - name: Validate restore_component
      ansible.builtin.assert:
        that: __component in __stores
        quiet: true
        fail_msg: >-
          restore_component is {{ "'" ~ __component ~ "'" if __component else 'not set' }}. Set it to one of
          {{ __stores | join(', ') }}, for example with -e restore_component=redis. Nothing was restored.
    - name: Fail if no selected host runs the component
      ansible.builtin.assert:
        that: groups[__group] | default([]) | intersect(ansible_play_hosts) | length > 0
        quiet: true
        fail_msg: No selected host is in the group {{ __group }}. Correct restore_component or --limit. Nothing was restored.
    - name: Reject an application's options for a whole store
      ansible.builtin.assert:
        that: __component == 'applications' or (application is undefined and restore_without is undefined)
        quiet: true
        fail_msg: restore_component is {{ __component }}, which is a whole store. To restore one application, set it to applications. Nothing was restored.
    - name: Require one application and all hosts
      ansible.builtin.assert:
        that: application | default('') in __names and ansible_limit is undefined
        quiet: true
        fail_msg: >-
          {{ 'An application has data on several hosts. Remove --limit' if ansible_limit is defined
             else "application is '%s'. Set it to one of [%s]" % (application | default(''), __names | join(', ')) }}. Nothing was restored.
      when: __component == 'applications'
    - name: Reject the options of other components
      ansible.builtin.assert:
        that: __ignored | length == 0
        quiet: true
        fail_msg: >-
          A restore of {{ __component }} does not support {{ __ignored | join(', ') }}. Select the backup with
          {{ 'restore_target_time or restore_set' if __component == 'postgresql' else 'restore_from' }}. Nothing was restored.

- name: Check the controller's keys
  ansible.builtin.import_playbook: ../check_keys.yml

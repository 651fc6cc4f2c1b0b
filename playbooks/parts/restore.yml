---
# Runs tasks/restore.yml of the role __restore_only on the hosts of the role's first group (meta/components.yml).
# With __restore_check_only, the role stops after its checks.
- name: "Restore {{ __restore_only | default('nothing') ~ (' (checks only)' if __restore_check_only | default(false) else '') }}"
  hosts: >-
    {{ groups | sutazai.platform.roles_with('restore', '') | selectattr('role', 'equalto', __restore_only | default(''))
       | selectattr('role', 'in', __restorable) | map(attribute='group') | list | sutazai.platform.existing_groups(groups) }}
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true # no host may delete data after another host has failed a check
  vars:
    __restorable: "{{ groups | sutazai.platform.roles_with('backup', '') | rejectattr('own_backup_plays') | map(attribute='role') | list }}"
  tasks:
    - name: Pass restore_from and restore_replace_data to the role
      ansible.builtin.set_fact: # noqa: var-naming[no-jinja] the names follow from the role's
        "{{ __restore_only }}_restore_from": "{{ __restore_time | default(restore_from | default('')) }}"
        "{{ __restore_only }}_restore_replace_data": "{{ restore_replace_data | default(false) }}"
        "__{{ __restore_only }}_restore_check_only": "{{ __restore_check_only | default(false) }}"
    - name: Restore the component from a backup
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ __restore_only }}"
        tasks_from: restore

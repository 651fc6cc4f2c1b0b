---
# Restores applications from the bucket, if restore_from_bucket.yml or rebuild.yml has created the group.
- name: Restore the applications from the bucket
  hosts: "{{ 'applications_to_fetch' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    __fetched: "{{ (hostvars[groups['backup'] | select('in', ansible_play_hosts) | first]['__offsite_fetch'].stdout | from_json).applications }}"
  tasks:
    - name: Copy the applications' backups from the bucket to the repositories
      ansible.builtin.include_role:
        name: sutazai.platform.offsite
        tasks_from: fetch
      vars:
        offsite_stores: [applications]
        offsite_fetch_application: "{{ application | default('') }}"
        offsite_fetch_until: "{{ restore_from | default('') }}"
        offsite_fetch_skip: "{{ restore_skip | default('') }}"

    - name: Fail if the bucket has no backup of an application
      ansible.builtin.assert:
        that: __fetched.lacking | length == 0 or (application is undefined and restore_accept_data_loss | default(false) | bool)
        fail_msg: >-
          No application was restored, because the bucket has no matching backup of {{ __fetched.lacking | join(', ') }}. To restore all others,
          run the playbook restore_from_bucket with -e restore_component=applications -e restore_accept_data_loss=true.
        quiet: true

    - name: Take the lock of any other run
      ansible.builtin.include_tasks: ../tasks/guard.yml
      vars: {__guard_recovery: true}
      when: __guard_held is defined and not __guard_held.results | selectattr('held', 'defined') | list

    - name: Restore each application
      ansible.builtin.include_role:
        name: sutazai.platform.application_backups
        tasks_from: restore
      loop: "{{ __fetched.times | dict2items }}"
      loop_control: {loop_var: __backup}
      vars:
        application_backups_application: "{{ __backup.key }}"
        application_backups_restore_from: "{{ __backup.value }}"
        # After a rebuild, the cluster's WAL has restored newer data than the dumps have.
        application_backups_restore_without: "{{ restore_without | default('postgresql' if 'offsite_fetched_postgresql' in groups else '') }}"
        __application_backups_may_skip: "{{ application is undefined }}"
        application_backups_restore_host: "{{ restore_host | default('') }}"
        application_backups_restore_replace_data: "{{ restore_replace_data | default(false) }}"
        application_backups_restore_accept_data_loss: "{{ application is defined and restore_accept_data_loss | default(false) | bool }}"

    - name: Allow the takeover of the applications' repositories in the bucket
      ansible.builtin.set_fact:
        __offsite_restored: [applications]
      when: application is undefined

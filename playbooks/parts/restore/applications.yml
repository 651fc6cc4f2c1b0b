---
# Restores the application in the variable `application`. Imported by restore.yml.
- name: Find the hosts of the application's restore
  ansible.builtin.import_playbook: ../backup/application_hosts.yml
  vars:
    __applications_group: applications_to_restore
    __applications_wanted: "{{ restore_component == 'applications' }}"

- name: Restore one application
  hosts: "{{ 'applications_to_restore' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Restore the application's databases, Redis and volumes
      ansible.builtin.include_role:
        name: sutazai.platform.application_backups
        tasks_from: restore
      vars:
        application_backups_application: "{{ application | default('') }}"
        application_backups_restore_from: "{{ restore_from | default('') }}"
        application_backups_restore_without: "{{ restore_without | default('') }}"
        application_backups_restore_host: "{{ restore_host | default('') }}"
        application_backups_restore_replace_data: "{{ restore_replace_data | default(false) }}"
        application_backups_restore_accept_data_loss: "{{ restore_accept_data_loss | default(false) }}"

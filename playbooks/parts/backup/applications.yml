---
# Backs up all applications, or the one in the variable `application`. Their data can be on any host, so --limit leaves them out.
- name: Find the hosts of the applications' backup
  ansible.builtin.import_playbook: application_hosts.yml
  vars:
    __applications_group: applications_to_back_up
    __applications_wanted: "{{ backup_component | default('all') in ['all', 'applications'] and ansible_limit is undefined }}"

- name: Back up the applications
  hosts: "{{ 'applications_to_back_up' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Save the applications' databases, Redis and volumes
      ansible.builtin.include_role:
        name: sutazai.platform.application_backups
        tasks_from: backup
      vars:
        application_backups_application: "{{ application | default('') }}"
    - name: Upload the applications' backups to the bucket
      ansible.builtin.include_role:
        name: sutazai.platform.offsite
        tasks_from: upload
      vars: {offsite_stores: [applications]}
      when: platform_backup_bucket | default('') | length > 0

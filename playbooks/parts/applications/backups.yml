---
# Schedules the applications' backups. In a rebuild, it also restores their data, so it must run between their stores and their services.
- name: Schedule the applications' backups
  hosts: >-
    {{ ['backup', 'swarm_managers', 'agents', 'postgresql', 'application_redis'] | sutazai.platform.existing_groups(groups)
       if groups['backup'] | default([]) and groups | select('match', 'applications_on_') | list else [] }}
  become: true
  gather_facts: false
  roles:
    - role: sutazai.platform.application_backups
      tags: &tags [applications, application_backups]
  tasks:
    - name: Verify the repositories of the applications' backups
      ansible.builtin.import_role:
        name: sutazai.platform.application_backups
        tasks_from: verify
        rolespec_validate: false # the play has validated the role's variables
      tags: *tags

- name: Restore the applications during a rebuild
  ansible.builtin.import_playbook: ../offsite/applications.yml
  tags: [applications]

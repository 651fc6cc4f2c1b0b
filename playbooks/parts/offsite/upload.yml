---
# Uploads the backups that backup.yml has taken, without waiting for the timer.
- name: Upload the new backups to the bucket
  hosts: >-
    {{ (['backup_selected'] + (['backup'] if backup_component | default('all') in ['all', 'postgresql'] else []))
       | sutazai.platform.existing_groups(groups)
       if hostvars[groups['all'] | first | default('localhost')].platform_backup_bucket | default('') else [] }}
  become: true
  gather_facts: false
  any_errors_fatal: false
  tasks:
    - name: Upload this host's backups
      ansible.builtin.include_role:
        name: sutazai.platform.offsite
        tasks_from: upload
      vars:
        offsite_stores: "{{ ['consul', 'rabbitmq', 'redis', 'postgresql', 'chroma', 'neo4j'] if __all else [backup_component] }}"
        __all: "{{ backup_component | default('all') == 'all' }}"

- name: Upload the controller's files
  ansible.builtin.import_playbook: controller.yml

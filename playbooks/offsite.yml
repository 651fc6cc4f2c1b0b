---
# Copies all backups to the bucket platform_backup_bucket, and schedules restore drills. Without a bucket, nothing runs. See docs/operate/backups.md.
#   -e offsite_take_over=chroma    let new hosts write to repositories that have the backups of earlier hosts
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__skip_down_hosts: true}

- name: Upload the controller's files
  ansible.builtin.import_playbook: parts/offsite/controller.yml

- name: Schedule uploads to the bucket and restore drills
  hosts: >-
    {{ 'all' | sutazai.platform.existing_groups(groups)
       if hostvars[groups['all'] | first | default('localhost')].platform_backup_bucket | default('') else [] }}
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  gather_subset: [min, network, hardware, virtual]
  vars_files: [parts/offsite/vars/pgbackrest.yml]
  roles:
    - role: sutazai.platform.offsite
      tags: offsite

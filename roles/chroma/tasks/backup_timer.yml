---
- name: Install the Chroma backup library
  sutazai.platform.files:
    files:
      - {path: "{{ __chroma_backup_library }}", state: directory, mode: "0755"}
      - path: "{{ __chroma_backup_library }}/contents.py"
        content: "{{ lookup('ansible.builtin.file', role_path ~ '/../../plugins/module_utils/chroma/contents.py') }}"

- name: Schedule Chroma backups with a systemd timer
  ansible.builtin.include_role:
    name: sutazai.platform.backups
  vars:
    backups_name: chroma
    backups_title: Chroma
    backups_after: chroma.service
    backups_user: "{{ __chroma_user }}"
    backups_directory: "{{ __chroma_backup_directory }}"
    backups_arguments: ["{{ __chroma_local_port }}"]
    backups_group: chroma
    backups_max_age_hours: "{{ chroma_backup_max_age_hours }}"
    backups_keep: "{{ chroma_backup_keep }}"
    backups_schedule: "{{ chroma_backup_schedule }}"
    backups_random_delay_seconds: "{{ chroma_backup_random_delay_seconds }}"

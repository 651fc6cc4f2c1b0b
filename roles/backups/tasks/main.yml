---
- name: Install the backup program and start its timer
  sutazai.platform.clustered_service:
    name: "{{ backups_unit }}.timer"
    files:
      - {path: "/usr/local/lib/sutazai/{{ backups_name }}-backup", state: directory, mode: "0755"}
      - path: "/usr/local/lib/sutazai/{{ backups_name }}-backup/backup_files.py"
        content: "{{ lookup('ansible.builtin.file', role_path ~ '/../../plugins/module_utils/common/backup_files.py') }}"
      - path: "/usr/local/lib/sutazai/{{ backups_name }}-backup/take-backup"
        content: "{{ backups_program }}"
      - {path: "{{ backups_directory }}", state: directory, owner: "{{ backups_user }}", group: "{{ backups_user }}", mode: "0700"}
      # The role exporter reports the age of the newest backup.
      - {path: /etc/sutazai/metrics.d, state: directory, mode: "0755"}
      - path: "/etc/sutazai/metrics.d/{{ backups_name }}-backup.json"
        content: >-
          {{ {'kind': 'backup', 'component': backups_name, 'group': backups_group, 'pattern': backups_directory ~ '/' ~ backups_name ~ '-*.about',
              'suffix': '.about', 'max_age_seconds': backups_max_age_hours | int * 3600} | to_json }}
      - path: "/etc/systemd/system/{{ backups_unit }}.service"
        content: "{{ lookup('sutazai.platform.template', 'backup.service.j2') }}"
      - path: "/etc/systemd/system/{{ backups_unit }}.timer"
        content: "{{ lookup('sutazai.platform.template', 'backup.timer.j2') }}"

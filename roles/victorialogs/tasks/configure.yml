---
- name: Write the VictoriaLogs data directory and systemd unit
  sutazai.platform.files:
    files: "{{ __victorialogs_files }}"

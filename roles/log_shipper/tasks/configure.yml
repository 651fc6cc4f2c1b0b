---
- name: Write the log shipper's configuration and systemd unit
  sutazai.platform.files:
    files: "{{ __log_shipper_files }}"

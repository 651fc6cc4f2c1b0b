---
__guard_unit: "sutazai-guard-{{ guard_name }}"
__guard_unit_file: "/etc/systemd/system/{{ __guard_unit }}.service"
__guard_settings_file: "/etc/sutazai/guard/{{ guard_name }}.cfg"
__guard_reload_file: "{{ guard_tls_reload_directory }}/guard-{{ guard_name }}"
__guard_listen: "{{ '[' ~ guard_address ~ ']' if ':' in guard_address else guard_address }}:{{ guard_port }}"
# Debian's own HAProxy starts only where the role haproxy has set it up, which writes this file.
__guard_debians_drop_ins: /etc/systemd/system/haproxy.service.d
__guard_debians_settings: |
  [Unit]
  ConditionPathExists={{ __guard_debians_drop_ins }}/sutazai.conf
__guard_directory: {path: "{{ __guard_settings_file | dirname }}", state: directory, mode: "0755"}
__guard_files:
  - path: "{{ __guard_settings_file }}"
    content: "{{ guard_settings or lookup('sutazai.platform.template', 'guard.cfg.j2') }}"
    group: haproxy
    mode: "0640"
    validate: haproxy -c -f %s
  - {path: "{{ __guard_unit_file }}", content: "{{ lookup('sutazai.platform.template', 'guard.service.j2') }}"}
  - {path: "{{ __guard_reload_file }}", content: "{{ lookup('sutazai.platform.template', 'reload-certificates.j2') }}", mode: "0755"}
__guard_all_files: "{{ [__guard_directory] + guard_extra_files + __guard_files }}" # the validation reads the extra files

---
# Silences this host's alerts for __silence_minutes, and replaces an earlier silence. Needs hosts in the group monitoring.
# After the work, omit that variable: the silence then lasts until Prometheus has seen the recovery. If it ended at once, the alerts would be sent.
- name: Set this host's Alertmanager silence
  sutazai.platform.alert_silence:
    # An address with colons is an IPv6 one.
    urls: >-
      {{ groups['monitoring'] | map('extract', hostvars, 'platform_address') | map('regex_replace', '^(.*:.*)$', '[\1]')
         | map('regex_replace', '^(.+)$', 'https://\1:' ~ alertmanager_port | default(9093)) | list }}
    host: "{{ inventory_hostname_short }}"
    minutes: "{{ __silence_minutes | default(1 + hostvars[groups['monitoring'][0]].prometheus_interval_seconds | default(10) | int // 20) }}"
    ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
    cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
    key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"

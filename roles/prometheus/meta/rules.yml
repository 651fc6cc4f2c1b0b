---
vars:
  __prometheus_disk_bytes: "{{ ansible_facts['mounts'] | default([]) | sutazai.platform.file_system_bytes(prometheus_data_directory) }}"
rules:
  - holds: "{{ inventory_hostname in prometheus_members }}"
    otherwise: >-
      prometheus_members must include {{ inventory_hostname }}, but is {{ prometheus_members | join(', ') or 'empty' }}. Add the host to the group
      monitoring.
  - holds: "{{ prometheus_user is match('^[^:]+$') }}"
    otherwise: prometheus_user must be a name without a colon, but is {{ prometheus_user or 'empty' }}.
  - holds: "{{ prometheus_password | length >= 16 }}"
    otherwise: prometheus_password must have at least 16 characters. Set a longer password.
  - holds: "{{ prometheus_password.encode() | length <= 72 }}"
    otherwise: prometheus_password must not exceed 72 bytes, the limit of bcrypt. Set a shorter password.
  - holds: "{{ 5 <= prometheus_interval_seconds | int <= 60 }}"
    otherwise: prometheus_interval_seconds must be between 5 and 60, but is {{ prometheus_interval_seconds }}.
  - holds: "{{ prometheus_external_url is match('^https://[][A-Za-z0-9.:-]+$') }}"
    otherwise: prometheus_external_url must be an https:// URL without a path or a final slash, but is {{ prometheus_external_url or 'empty' }}.
  - holds: "{{ prometheus_probe_urls | reject('match', '^https://') | length == 0 }}"
    otherwise: >-
      prometheus_probe_urls must contain only https:// URLs. Invalid: {{ prometheus_probe_urls | reject('match', '^https://') | join(', ') }}
  - holds: "{{ prometheus_extra_jobs | selectattr('consul_sd_configs', 'defined') | length == 0 }}"
    otherwise: >-
      prometheus_extra_jobs must not use consul_sd_configs, which Debian's Prometheus lacks. Register the service with the Consul metadata
      metrics_port instead.
  - holds: "{{ prometheus_retention_days | int >= 1 }}"
    otherwise: prometheus_retention_days must be at least 1, but is {{ prometheus_retention_days }}.
  - holds: "{{ __prometheus_disk_bytes | int == 0 or __prometheus_max_bytes | int <= __prometheus_disk_bytes | int * 0.9 }}"
    needs: facts
    otherwise: >-
      prometheus_retention_max_bytes must not exceed 90% of the file system of {{ prometheus_data_directory }} ({{ __prometheus_disk_bytes }} bytes),
      but is {{ prometheus_retention_max_bytes }}. Lower it, or use a larger disk.
  - holds: "{{ prometheus_data_directory is not match('/(home|root|run/user)(/|$)') }}"
    otherwise: >-
      prometheus_data_directory must not be below /home, /root or /run/user, which systemd hides from the service,
      but is {{ prometheus_data_directory }}.
  - holds: "{{ 0 <= prometheus_retention_max_disk_percent | int(-1) <= 80 }}"
    otherwise: prometheus_retention_max_disk_percent must be between 0 and 80, but is {{ prometheus_retention_max_disk_percent }}.

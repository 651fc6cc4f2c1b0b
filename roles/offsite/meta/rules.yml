---
rules:
  - holds: "{{ offsite_bucket is match('https://[^/@\\s]+/[a-z0-9][a-z0-9.-]+(/[^?#\\s]*)?$') }}"
    otherwise: >-
      platform_backup_bucket (offsite_bucket) is not the HTTPS URL of a bucket. Set it to https://host[:port]/bucket[/prefix], without
      credentials.
  # The tasks that read the file hide their errors.
  - holds: "{{ offsite_ca_file | length == 0 or offsite_ca_file | expanduser is file }}"
    otherwise: offsite_ca_file is {{ offsite_ca_file }}, but the controller has no such file. Set it to the CA certificate of the S3 server.
  - holds: "{{ offsite_keep_daily | int >= 1 and offsite_keep_hourly | int >= 0 }}"
    otherwise: >-
      offsite_keep_daily is {{ offsite_keep_daily }} and offsite_keep_hourly is {{ offsite_keep_hourly }}. Set offsite_keep_daily to at least 1,
      and offsite_keep_hourly to at least 0.
  - holds: "{{ offsite_interval_seconds | int >= 30 }}"
    otherwise: offsite_interval_seconds is {{ offsite_interval_seconds }}. Set it to at least 30.
  - holds: "{{ offsite_drill_directory is not match('/(home|root|run/user)(/|$)') }}"
    otherwise: >-
      offsite_drill_directory must not be below /home, /root or /run/user, which systemd hides from the service,
      but is {{ offsite_drill_directory }}.

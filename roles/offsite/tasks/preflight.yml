---
- name: Validate the bucket's URL
  ansible.builtin.assert:
    that: offsite_bucket is match('https://[^/@\\s]+/[a-z0-9][a-z0-9.-]+(/[^?#\\s]*)?$')
    fail_msg: >-
      platform_backup_bucket (offsite_bucket) is not the HTTPS URL of a bucket. Set it to https://host[:port]/bucket[/prefix], without
      credentials.
    quiet: true

# The tasks that read the file hide their errors.
- name: Validate the bucket's CA certificate
  ansible.builtin.assert:
    that: offsite_ca_file | length == 0 or offsite_ca_file | expanduser is file
    fail_msg: offsite_ca_file is {{ offsite_ca_file }}, but the controller has no such file. Set it to the CA certificate of the S3 server.
    quiet: true

- name: Validate the retention in the bucket
  ansible.builtin.assert:
    that: offsite_keep_daily | int >= 1 and offsite_keep_hourly | int >= 0
    fail_msg: >-
      offsite_keep_daily is {{ offsite_keep_daily }} and offsite_keep_hourly is {{ offsite_keep_hourly }}. Set offsite_keep_daily to at least 1,
      and offsite_keep_hourly to at least 0.
    quiet: true

- name: Validate the upload interval
  ansible.builtin.assert:
    that: offsite_interval_seconds | int >= 30
    fail_msg: offsite_interval_seconds is {{ offsite_interval_seconds }}. Set it to at least 30.
    quiet: true

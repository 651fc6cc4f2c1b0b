---
- name: Stop and disable the store proxy
  sutazai.platform.clustered_service:
    name: sutazai-guard-applications
    state: stopped
    enabled: false

- name: Delete the store proxy's configuration, which contains the stores' passwords
  sutazai.platform.files:
    files: [{path: "{{ __application_proxy_script_file | dirname }}/applications.cfg", state: absent}]
  no_log: true

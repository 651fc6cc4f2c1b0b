---
- name: Stop the authenticating proxy and VictoriaLogs
  sutazai.platform.clustered_service:
    name: "{{ item }}"
    state: stopped
  loop: ["{{ __victorialogs_guard }}", victorialogs]

---
- name: Start and enable Alertmanager
  sutazai.platform.clustered_service:
    name: prometheus-alertmanager
    restart_paths: [/usr/bin/prometheus-alertmanager, "{{ __alertmanager_drop_in }}", "{{ __alertmanager_cluster_file }}"]
    reload_paths: ["{{ __alertmanager_settings_file }}", "{{ __alertmanager_template_file }}", "{{ __alertmanager_own_template_file }}"]
  register: __alertmanager_service

- name: Restart Alertmanager if the configuration has changed
  sutazai.platform.clustered_service:
    name: prometheus-alertmanager
    state: restarted
  throttle: 1 # so that another one goes on telling people
  when: __alertmanager_service.restart_needed

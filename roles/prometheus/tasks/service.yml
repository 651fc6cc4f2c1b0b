---
- name: Start and enable Prometheus and its Consul target discovery
  sutazai.platform.clustered_service:
    name: prometheus
    restart_paths: [/usr/bin/prometheus, "{{ __prometheus_drop_in }}"]
    reload_paths: "{{ __prometheus_reload_paths }}"
    units:
      - name: prometheus-targets
        restart_paths: ["{{ __prometheus_targets_program }}", "{{ __prometheus_targets_unit }}"]
        on_stale: restart
  register: __prometheus_service

- name: Restart Prometheus if the configuration has changed
  sutazai.platform.clustered_service:
    name: prometheus
    state: restarted
  throttle: 1 # so that another one goes on watching
  when: __prometheus_service.restart_needed

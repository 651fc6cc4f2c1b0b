---
# Upstreams, intentions and certificates come from Consul while it runs.
- name: Start the sidecars
  sutazai.platform.clustered_service:
    name: "envoy@{{ item.service }}"
    restart_paths:
      - "{{ __envoy_binary }}"
      - "{{ __envoy_unit }}"
      - "{{ __envoy_configuration }}/{{ item.service }}.env"
      - "{{ __envoy_configuration }}/{{ item.service }}.token"
  loop: "{{ __envoy_sidecars }}"
  loop_control: {label: "{{ item.service }}"}
  register: __envoy_service

- name: Disable the Consul maintenance mode that an interrupted sidecar restart left on
  sutazai.platform.consul_maintenance:
    enabled: false
  module_defaults:
    sutazai.platform.consul_maintenance: "{{ __envoy_maintenance }}"
  loop: "{{ __envoy_sidecars }}"
  loop_control: {loop_var: __envoy_sidecar, label: "{{ __envoy_sidecar.service }}"}

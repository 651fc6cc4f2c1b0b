---
# Consul goes on naming a sidecar that takes nothing more, and its callers would get errors until its check has noticed.
- name: Enable Consul maintenance mode for the sidecar of {{ __envoy_sidecar.service }}
  sutazai.platform.consul_maintenance:
    enabled: true
    settle_seconds: 3
  module_defaults:
    sutazai.platform.consul_maintenance: "{{ __envoy_maintenance }}"
  register: __envoy_before

- name: Drain and restart the sidecar
  block:
    - name: Drain the sidecar of {{ __envoy_sidecar.service }}
      ansible.builtin.uri:
        url: "http://127.0.0.1:{{ __envoy_sidecar.admin_port }}/drain_listeners?graceful"
        method: POST
        status_code: [200, -1] # one that doesn't run has none
        use_proxy: false
      register: __envoy_draining
      when: not ansible_check_mode

    - name: Wait for in-flight requests to finish
      ansible.builtin.wait_for:
        timeout: "{{ envoy_drain_seconds }}"
      when: not ansible_check_mode and __envoy_draining.status == 200

    - name: Restart the sidecar of {{ __envoy_sidecar.service }}
      sutazai.platform.clustered_service:
        name: "envoy@{{ __envoy_sidecar.service }}"
        state: restarted

    - name: Wait until the restarted sidecar is ready
      ansible.builtin.include_tasks: verify_one.yml
  always:
    - name: Disable Consul maintenance mode for the sidecar of {{ __envoy_sidecar.service }}
      sutazai.platform.consul_maintenance:
        enabled: false
      module_defaults:
        sutazai.platform.consul_maintenance: "{{ __envoy_maintenance }}"

# Before the next one's turn. One that wasn't healthy before needn't become so by this.
- name: Wait until Consul marks the sidecar as healthy
  sutazai.platform.consul_maintenance:
    enabled: false
    wait_seconds: "{{ envoy_wait_seconds | int if __envoy_before.passing else 0 }}"
  module_defaults:
    sutazai.platform.consul_maintenance: "{{ __envoy_maintenance }}"

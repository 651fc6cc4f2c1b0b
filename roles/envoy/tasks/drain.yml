---
# For one host at a time. Consul goes on naming a sidecar that takes nothing more until its check has noticed, so it is told before.
- name: Check which sidecars are running
  sutazai.platform.clustered_service:
    name: "envoy@{{ item }}"
    state: stopped
  loop: "{{ __envoy_names }}"
  check_mode: true
  register: __envoy_running

- name: Drain and stop the sidecars
  when: __envoy_running is changed # noqa: no-handler it says whether they run
  block:
    - name: Enable Consul maintenance mode for the sidecars
      sutazai.platform.consul_maintenance:
        enabled: true
        settle_seconds: 3
      module_defaults:
        sutazai.platform.consul_maintenance: "{{ __envoy_maintenance }}"
      loop: "{{ __envoy_sidecars }}"
      loop_control: {loop_var: __envoy_sidecar, label: "{{ __envoy_sidecar.service }}"}

    - name: Drain the sidecars' listeners
      ansible.builtin.uri:
        url: "http://127.0.0.1:{{ item.admin_port }}/drain_listeners?graceful"
        method: POST
        status_code: [200, -1] # one that doesn't run has none
        use_proxy: false
      loop: "{{ __envoy_sidecars }}"
      loop_control: {label: "{{ item.service }}"}
      when: not ansible_check_mode

    - name: Wait for in-flight requests to finish
      ansible.builtin.wait_for:
        timeout: "{{ envoy_drain_seconds }}"
      when: not ansible_check_mode

    - name: Stop the sidecars
      sutazai.platform.clustered_service:
        name: "envoy@{{ item }}"
        state: stopped
      loop: "{{ __envoy_names }}"

    # Consul remembers a maintenance. It has to be over when the host comes back, and may be when each sidecar's check, every 10 s, has failed.
    - name: Wait until Consul marks the stopped sidecars as unhealthy
      ansible.builtin.wait_for:
        timeout: 12
      when: not ansible_check_mode

    - name: Disable Consul maintenance mode for the sidecars
      sutazai.platform.consul_maintenance:
        enabled: false
      module_defaults:
        sutazai.platform.consul_maintenance: "{{ __envoy_maintenance }}"
      loop: "{{ __envoy_sidecars }}"
      loop_control: {loop_var: __envoy_sidecar, label: "{{ __envoy_sidecar.service }}"}

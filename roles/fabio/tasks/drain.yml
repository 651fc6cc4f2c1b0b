---
# For one host at a time. The unit itself takes Fabio out of the gateways before it stops, as with every stop; gateways then need another one.
- name: Check whether Fabio is running
  sutazai.platform.clustered_service:
    name: fabio
    state: stopped
  check_mode: true
  register: __fabio_running

- name: Check the health of Fabio on the other hosts
  ansible.builtin.uri:
    url: "{{ __fabio_scheme }}://{{ '[' ~ __address ~ ']' if ':' in __address else __address }}:{{ fabio_port }}/health"
    status_code: [200, "{{ fabio_no_route_status | int }}", -1]
    ca_path: "{{ fabio_tls_ca_file if fabio_tls_enabled else omit }}"
    use_proxy: false
  loop: "{{ fabio_members | difference([inventory_hostname]) }}"
  register: __fabio_others
  when: __fabio_running.changed and not ansible_check_mode
  vars:
    __address: "{{ hostvars[item].platform_address }}"

- name: Fail if Fabio is unhealthy on another host
  ansible.builtin.assert:
    that: __missing | length == 0
    quiet: true
    fail_msg: >-
      Fabio on {{ inventory_hostname }} was not stopped because Fabio on {{ __missing | join(', ') }} is not ready. Run sutazai.platform.fabio to start
      Fabio there first.
  vars:
    __missing: >-
      {{ __fabio_others.results | default([]) | selectattr('status', 'defined') | rejectattr('status', 'equalto', 200)
         | map(attribute='item') | list }}

# They need as long to take one back that was away as to notice that one goes.
- name: Wait until the gateways mark the other Fabio hosts as healthy
  ansible.builtin.wait_for:
    timeout: "{{ fabio_drain_seconds }}"
  when: __fabio_running.changed and not ansible_check_mode and fabio_members | length > 1

- name: Drain and stop Fabio
  sutazai.platform.clustered_service:
    name: fabio
    state: stopped

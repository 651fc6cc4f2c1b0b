---
- name: Start the platform probe
  sutazai.platform.failover_probe:
    component: platform
    host: "{{ groups['postgresql'] | default([]) | map('extract', hostvars, 'platform_address') | join(',') }}"
    port: "{{ failover_postgresql_port }}"
    username: "{{ failover_postgresql_user }}"
    password: "{{ failover_postgresql_password }}"
    database: "{{ failover_postgresql_database }}"
    ca_file: "{{ __failover_probe_ca_file }}"
    token: "{{ failover_api_key }}"
    deadline_seconds: 12 # a request waits 10 s for its result
    max_seconds: "{{ __failover_step_seconds }}"
    platform:
      address: "{{ __failover_address }}"
      ca_file: "{{ '' if __failover_has_own_certificate else __failover_probe_ca_file }}"
      tenant: "{{ failover_tenant }}"
      rates: "{{ __failover_rates | combine(failover_rates) }}"
      limits: "{{ __failover_limits | combine(failover_limits) }}"
      application: "{{ failover_application }}"
      prometheus: >-
        {{ groups['monitoring'] | default([]) | map('extract', hostvars, 'platform_address')
           | product([__failover_monitor.prometheus_port | default(9090)]) | map('join', ':') }}
      prometheus_password: "{{ failover_prometheus_password }}"
  vars:
    __failover_step_seconds: "{{ failover_max_seconds | int + __failover_steps | map(attribute='hold_seconds') | map('int') | max }}"
  async: "{{ (__failover_steps | length + 3) * __failover_step_seconds | int }}"
  poll: 0
  delegate_to: "{{ __failover_prober }}"
  become: "{{ __failover_prober != 'localhost' }}"
  no_log: true

- name: Wait until the probe's first writes are acknowledged
  sutazai.platform.failover_probe:
    state: writing
    wait_seconds: 90
  delegate_to: "{{ __failover_prober }}"
  become: "{{ __failover_prober != 'localhost' }}"

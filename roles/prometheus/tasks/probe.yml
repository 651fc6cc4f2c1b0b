---
- name: Install the blackbox exporter, which probes the API
  ansible.builtin.include_role:
    name: sutazai.platform.exporter
  vars:
    exporter_of: probe
    exporter_modules: "{{ __prometheus_probe_modules }}"
    exporter_address: "{{ platform_address }}"
    exporter_port: "{{ __prometheus_probe_port }}" # the inventory's exporter_port is that of the node exporter
    exporter_tls_ca_file: "{{ prometheus_tls_ca_file }}"
    exporter_tls_cert_file: "{{ prometheus_tls_cert_file }}"
    exporter_tls_key_file: "{{ prometheus_tls_key_file }}"
    exporter_tls_group: "{{ prometheus_tls_group }}"

# The alerts are needed most during an outage, so a failed probe does not stop the installation.
- name: Probe the API once
  ansible.builtin.uri:
    url: "https://{{ platform_address }}:{{ __prometheus_probe_port }}/probe?module=api&debug=true&target={{ prometheus_probe_urls[0] | urlencode }}"
    ca_path: "{{ prometheus_tls_ca_file }}"
    client_cert: "{{ prometheus_tls_cert_file }}"
    client_key: "{{ prometheus_tls_key_file }}"
    use_proxy: false
    return_content: true
  register: __prometheus_first_probe
  until: __prometheus_first_probe is succeeded
  retries: 15
  delay: 1
  when: not ansible_check_mode

- name: Warn that the probe of the API fails
  sutazai.platform.display_text:
    lines: >-
      {{ ['WARNING: The probe of ' ~ prometheus_probe_urls[0] ~ ' fails, so the alert ApiUnavailable will fire. See docs/operate/monitoring.md#the-probe.']
         + __prometheus_first_probe.content.splitlines() | select('search', '(?i)level=error|invalid HTTP response') | list }}
  when: not ansible_check_mode and 'probe_success 1' not in __prometheus_first_probe.content

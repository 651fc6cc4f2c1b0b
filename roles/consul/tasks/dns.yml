---
- name: Install and start the DNS forwarder
  sutazai.platform.clustered_service:
    name: consul-dns
    restart_paths: [/etc/systemd/system/consul-dns.service]
    on_stale: restart
    files:
      - path: /etc/systemd/system/consul-dns.service
        content: "{{ lookup('sutazai.platform.template', 'consul-dns.service.j2') }}"
  when: __consul_host.needs_forwarder

- name: Point /etc/resolv.conf to the DNS forwarder
  sutazai.platform.consul_resolver:
    upstream_file: "{{ __consul_upstream_file }}"
    upstream_servers: "{{ consul_dns_upstream_servers }}"
  when: __consul_host.resolver == 'file'

- name: Configure systemd-resolved to forward .consul queries to Consul
  sutazai.platform.clustered_service:
    name: consul-dns-scope
    restart_paths: [/etc/systemd/system/consul-dns-scope.service]
    on_stale: restart
    files:
      - {path: /etc/systemd/resolved.conf.d, state: directory, mode: "0755"}
      - path: /etc/systemd/resolved.conf.d/consul.conf
        content: "{{ lookup('sutazai.platform.template', 'resolved.conf.j2') }}"
      - path: /etc/systemd/system/consul-dns-scope.service
        content: "{{ lookup('sutazai.platform.template', 'consul-dns-scope.service.j2') }}"
    units:
      - name: systemd-resolved
        restart_paths: [/etc/systemd/resolved.conf.d/consul.conf]
        on_stale: restart
  when: __consul_host.uses_resolved

- name: Link /etc/resolv.conf to the stub listener of systemd-resolved
  ansible.builtin.file:
    path: /etc/resolv.conf
    src: /run/systemd/resolve/stub-resolv.conf
    state: link
    follow: false
  when: __consul_host.bypasses_stub

- name: Install and start the service that keeps the DNS forwarder in /etc/resolv.conf
  sutazai.platform.clustered_service:
    name: consul-dns-resolver
    restart_paths: ["{{ __consul_dns_resolver_script }}", /etc/systemd/system/consul-dns-resolver.service]
    on_stale: restart
    files: "{{ __consul_resolver_files + __consul_hooks }}"
  vars:
    __consul_resolver_files:
      - {path: "{{ __consul_dns_resolver_script | dirname }}", state: directory, mode: "0755"}
      - path: "{{ __consul_dns_resolver_script }}"
        content: "{{ lookup('ansible.builtin.file', role_path ~ '/../../plugins/module_utils/consul/host.py') }}"
      - path: /etc/systemd/system/consul-dns-resolver.service
        content: "{{ lookup('sutazai.platform.template', 'consul-dns-resolver.service.j2') }}"
    __consul_hooks: >-
      {%- set found = [] -%}
      {%- for directory in __consul_host.dhcp_hook_directories -%}
      {%- set _ = found.append({'path': directory ~ '/10-sutazai-dns', 'content': lookup('sutazai.platform.template', 'dhcp-hook.j2')}) -%}
      {%- endfor -%}
      {{ found }}
  when: __consul_host.needs_forwarder

- name: Install and start the failover of .consul queries
  sutazai.platform.clustered_service:
    name: consul-dns-failover
    restart_paths: ["{{ __consul_dns_failover_script }}", "{{ __consul_dns_failover_settings_file }}", /etc/systemd/system/consul-dns-failover.service]
    on_stale: restart
    files:
      - {path: "{{ __consul_dns_failover_script | dirname }}", state: directory, mode: "0755"}
      - {path: "{{ __consul_dns_failover_script }}", content: "{{ lookup('ansible.builtin.file', 'consul_dns_failover.py') }}"}
      - {path: "{{ __consul_dns_failover_settings_file | dirname }}", state: directory, mode: "0755"}
      - {path: "{{ __consul_dns_failover_settings_file }}", content: "{{ __consul_dns_failover_settings | to_nice_json }}"}
      - path: /etc/systemd/system/consul-dns-failover.service
        content: "{{ lookup('sutazai.platform.template', 'consul-dns-failover.service.j2') }}"

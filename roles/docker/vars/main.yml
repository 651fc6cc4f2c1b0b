---
__docker_drop_in: /etc/systemd/system/docker.service.d/sutazai.conf
__docker_configuration: /etc/docker/daemon.json
__docker_restart_paths:
  - "{{ __docker_drop_in }}"
  - "{{ __docker_configuration }}"
  - /var/lib/dpkg/info/apparmor.list # the daemon detects AppArmor only when it starts
# Exists if the kernel enables AppArmor. Without the package, Docker runs containers unconfined. An offline bundle always gets the package.
__docker_apparmor: /sys/kernel/security/apparmor
__docker_apparmor_packages: "{{ ['apparmor'] if __docker_written is not defined or __docker_apparmor in __docker_written.found_paths else [] }}"
__docker_container_name: !unsafe "{{.Name}}"
__docker_log_rotation:
  max-size: "{{ docker_log_max_size }}"
  max-file: "{{ docker_log_max_files | string }}"
__docker_settings:
  data-root: "{{ docker_data_directory }}"
  log-driver: "{{ docker_log_driver }}"
  log-opts: "{{ {'tag': __docker_container_name} if docker_log_driver == 'journald' else __docker_log_rotation }}"
  live-restore: false
  default-ulimits:
    nofile: {Name: nofile, Soft: "{{ docker_open_files }}", Hard: "{{ docker_open_files }}"}
  default-address-pools: "{{ docker_address_pools }}"
__docker_metrics: "{{ {'metrics-addr': docker_metrics_address} if docker_metrics_address else {} }}"
__docker_dns: "{{ {'dns': [docker_dns_address]} if docker_dns_address else {} }}"
__docker_dns_unit: /etc/systemd/system/sutazai-container-dns.service
__docker_resolved_stub: /run/systemd/resolve/stub-resolv.conf
# The stub file remains after systemd-resolved stops. Consul's units show which resolver serves .consul.
__docker_consul_forwarder: /etc/systemd/system/consul-dns.service
__docker_consul_scope: /etc/systemd/system/consul-dns-scope.service
__docker_host_resolver: >-
  {{ '127.0.0.53' if __docker_resolved_stub in __docker_written.found_paths
     and (__docker_consul_scope in __docker_written.found_paths or __docker_consul_forwarder not in __docker_written.found_paths) else '127.0.0.1' }}

__docker_files:
  - {path: "{{ __docker_drop_in | dirname }}", state: directory, mode: "0755"}
  - path: "{{ __docker_drop_in }}"
    content: "{{ lookup('sutazai.platform.template', 'unit.conf.j2') }}"
  - {path: "{{ __docker_configuration | dirname }}", state: directory, mode: "0755"}
  - path: "{{ __docker_configuration }}"
    content: "{{ __docker_settings | combine(__docker_metrics, __docker_dns, docker_extra_settings) | to_nice_json }}\n"
__docker_registries: /etc/docker/certs.d
# Links, so that a renewed CA is trusted at once. Docker reads these directories at each request.
__docker_registry_files: >-
  {%- set found = [{'path': __docker_registries, 'state': 'directory', 'mode': '0755'}] -%}
  {%- for registry in docker_registries -%}
  {%- set path = __docker_registries ~ '/' ~ registry.host -%}
  {%- set _ = found.append({'path': path, 'state': 'directory', 'mode': '0755'}) -%}
  {%- set _ = found.append({'path': path ~ '/ca.crt', 'state': 'link', 'src': registry.ca_file}) -%}
  {%- endfor -%}
  {{ found if docker_registries else [] }}

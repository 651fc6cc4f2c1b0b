---
__base_supported_releases: ["12", "13"]

# Made by the bundle's packages task; while it is there, apt reads a bundle and not the host's own sources.
__base_bundle_in_use: /etc/apt/apt.conf.d/99sutazai-bundle

# A container shares its host's kernel and clock.
__base_in_container: >-
  {{ ansible_facts['virtualization_role'] == 'guest'
     and ansible_facts['virtualization_type'] in ['container', 'docker', 'containerd', 'lxc', 'podman', 'systemd-nspawn'] }}

# Lines of /etc/hosts that give hosts of the inventory a loopback address: whole ones, or what stands before the names in ones that have others.
__base_short_names: "{{ base_hosts | map('split', '.') | map('first') | difference(['localhost']) | map('regex_escape') | join('|') }}"
__base_known_names: "(?:[ \\t]+(?:{{ __base_short_names }})(?:\\.[\\w.-]+)?(?=\\s|$))+"
__base_loopback_names: >-
  (?i)^(?:127\.\S+|::1){{ __base_known_names }}[ \t]*(?:\n|\Z)|^((?:127\.\S+|::1)(?:(?!{{ __base_known_names }})[ \t]+[^\s#]+)+){{ __base_known_names }}

__base_cloud_init_settings: /etc/sutazai/cloud-init.cfg
# systemd applies a name that ends with a dash to all units with that prefix: newer releases of cloud-init run as cloud-init-main.service.
__base_cloud_init_units: [cloud-init, cloud-init-]
__base_drop_ins: >-
  {%- set files = [] -%}
  {%- for name, units in [('cloud-init.conf', __base_cloud_init_units), ('no-proxy.conf', base_no_proxy_units), ('no-restarts.conf', ['apt-daily-upgrade'])] -%}
    {%- set content = lookup('sutazai.platform.template', name ~ '.j2') -%}
    {%- for unit in units -%}
      {%- set directory = '/etc/systemd/system/' ~ unit ~ '.service.d' -%}
      {%- set _ = files.append({'path': directory, 'state': 'directory', 'mode': '0755'}) -%}
      {%- set _ = files.append({'path': directory ~ '/sutazai-' ~ name, 'content': content}) -%}
    {%- endfor -%}
  {%- endfor -%}
  {{ files }}

# The system's own name may have another domain than base_domain. Its loopback entry is removed, and sudo complains about a name that doesn't resolve.
__base_system_name: "{{ ansible_facts['nodename'] | default('') }}"
__base_aliases: >-
  {{ {inventory_hostname: inventory_hostname_short ~ ' ' ~ __base_system_name}
     if __base_system_name.startswith(inventory_hostname_short ~ '.')
        and __base_system_name != (inventory_hostname if '.' in inventory_hostname else inventory_hostname ~ '.' ~ base_domain)
     else {} }}

# These packages conflict with each other. Each has a unit of the same name.
__base_time_services: [chrony, systemd-timesyncd, ntpsec, openntpd, ntpd-rs]
# An offline bundle is built without the hosts' states, and gets chrony.
__base_running_time_services: >-
  {{ __base_time_services | zip(__base_time_states.stdout_lines | default([])) | selectattr(1, 'in', ['active', 'activating']) | map('first') | list }}
__base_time_service: >-
  {{ '' if __base_in_container else (__base_running_time_services + ['chrony']) | first if base_time_service == 'auto' else base_time_service }}
__base_time_server_files:
  chrony: /etc/chrony/sources.d/sutazai.sources
  systemd-timesyncd: /etc/systemd/timesyncd.conf.d/sutazai.conf
__base_time_server_file: "{{ __base_time_server_files[__base_time_service] | default('') }}"
__base_time_files: >-
  {{ [{'path': __base_time_server_file | dirname, 'state': 'directory', 'mode': '0755'},
      {'path': __base_time_server_file, 'content': lookup('sutazai.platform.template', 'time-servers.j2')}]
     if base_time_servers and __base_time_server_file
     else [{'path': __base_time_server_files['chrony'], 'state': 'absent'}, {'path': __base_time_server_files['systemd-timesyncd'], 'state': 'absent'}] }}

__base_update_packages: "{{ ['unattended-upgrades'] if base_security_updates | bool and not base_package_bundle else [] }}"
__base_report_package: /usr/local/lib/sutazai/sutazai_host
__base_report_source: "{{ role_path }}/../../plugins/module_utils/packages"
__base_report_files:
  - {path: "{{ __base_report_package | dirname }}", state: directory, mode: "0755"}
  - {path: "{{ __base_report_package }}", state: directory, mode: "0755"}
  - {path: "{{ __base_report_package }}/host_updates.py", content: "{{ lookup('ansible.builtin.file', __base_report_source ~ '/host_updates.py') }}"}
  - {path: "{{ __base_report_package }}/host_report.py", content: "{{ lookup('ansible.builtin.file', __base_report_source ~ '/host_report.py') }}"}
  - {path: /etc/systemd/system/sutazai-host-report.service, content: "{{ lookup('sutazai.platform.template', 'host-report.service.j2') }}"}
  - {path: /etc/systemd/system/sutazai-host-report.timer, content: "{{ lookup('sutazai.platform.template', 'host-report.timer.j2') }}"}

---
- name: Check whether kernel parameters are writable
  ansible.builtin.stat:
    path: /proc/sys/net/ipv6/conf/all/disable_ipv6
    get_checksum: false
  register: __docker_kernel_settings

# Before the package, which starts the engine as soon as it is unpacked.
- name: Write the Docker daemon configuration
  sutazai.platform.files:
    files: "{{ __docker_files + __docker_registry_files }}"
    look_for: ["{{ __docker_resolved_stub }}", "{{ __docker_consul_forwarder }}", "{{ __docker_consul_scope }}", "{{ __docker_apparmor }}"]
  register: __docker_written

---
- name: Check whether kernel parameters are writable
  ansible.builtin.stat:
    path: /proc/sys/net/ipv6/conf/all/disable_ipv6
    get_checksum: false
  register: __docker_kernel_settings

# Before the package, which starts the engine as soon as it is unpacked.
- name: Write the Docker daemon configuration
  sutazai.platform.files:
    files: "{{ __docker_files + __docker_registry_directories }}"
    look_for: ["{{ __docker_resolved_stub }}", "{{ __docker_consul_forwarder }}", "{{ __docker_consul_scope }}", "{{ __docker_apparmor }}"]
  register: __docker_written

# Links, so that a renewed authority is trusted at once. The engine looks into these directories at each request.
- name: Install the CA certificate of each registry
  ansible.builtin.file:
    path: "{{ __docker_registries }}/{{ item.host }}/ca.crt"
    src: "{{ item.ca_file }}"
    state: link
    force: true # in check mode a fresh host has none yet
    follow: false
  loop: "{{ docker_registries }}"
  loop_control:
    label: "{{ item.host }}"

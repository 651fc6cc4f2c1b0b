---
- name: Validate the Envoy gateway settings and routes
  ansible.builtin.import_tasks: preflight.yml
- name: Install Envoy
  ansible.builtin.import_tasks: install.yml
- name: Configure the Envoy gateway
  ansible.builtin.import_tasks: configure.yml
- name: Record that the Envoy gateway has the current keys and routes
  ansible.builtin.include_role:
    name: sutazai.platform.edge_fence
  vars: {edge_fence_unit: envoy-gateway}
  when: __edge_fence_enabled | default(false)
- name: Start the Envoy gateway
  ansible.builtin.import_tasks: service.yml
- name: Register the Envoy gateway in Consul
  ansible.builtin.include_tasks: register.yml
  when: not __edge_registers_last | default(false)

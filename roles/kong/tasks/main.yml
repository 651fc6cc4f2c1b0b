---
- name: Validate the Kong settings and routes
  ansible.builtin.import_tasks: preflight.yml
- name: Install Kong
  ansible.builtin.import_tasks: install.yml
- name: Configure Kong
  ansible.builtin.import_tasks: configure.yml
- name: Record that Kong has the current keys and routes
  ansible.builtin.include_role:
    name: sutazai.platform.edge_fence
  vars: {edge_fence_unit: kong}
  when: __edge_fence_enabled | default(false)
- name: Start Kong
  ansible.builtin.import_tasks: service.yml
- name: Register Kong in Consul
  ansible.builtin.include_tasks: register.yml
  when: not __edge_registers_last | default(false)

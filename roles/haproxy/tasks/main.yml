---
- name: Validate the HAProxy settings and certificate
  ansible.builtin.import_tasks: preflight.yml
  tags: [haproxy, haproxy_preflight]
- name: Install HAProxy
  ansible.builtin.import_tasks: install.yml
  tags: [haproxy, haproxy_install]
- name: Configure HAProxy
  ansible.builtin.import_tasks: configure.yml
  tags: [haproxy, haproxy_configure]
- name: Record that HAProxy has the current keys and routes
  ansible.builtin.include_role:
    name: sutazai.platform.edge_fence
  vars: {edge_fence_unit: haproxy}
  when: __edge_fence_enabled | default(false)
- name: Start HAProxy
  ansible.builtin.import_tasks: service.yml
  tags: [haproxy, haproxy_service]
- name: Register the load balancer in Consul
  ansible.builtin.include_tasks:
    file: register.yml
    apply: {tags: [haproxy, haproxy_register]}
  when: not __edge_registers_last | default(false)
  tags: [haproxy, haproxy_register]
- name: Set up or remove the renewal of ACME certificates
  ansible.builtin.include_tasks:
    file: "{{ 'acme.yml' if __haproxy_acme_names else 'acme_remove.yml' }}"
    apply: {tags: [haproxy, haproxy_acme]}
  when: (__haproxy_acme_names + __haproxy_configured.found_paths | default([])) | length > 0
  tags: [haproxy, haproxy_acme]

---
# Everything that this host runs and that shows its certificate has to know it, and be healthy.
- name: Verify the host certificate against the CA bundle
  ansible.builtin.include_role:
    name: sutazai.platform.pki
    tasks_from: verify

- name: Restart the services that read certificates only at startup
  ansible.builtin.include_role:
    name: "sutazai.platform.{{ __rotate_reader.role }}"
    tasks_from: rotate_certificate
  loop: "{{ groups | sutazai.platform.roles_with('rotate_certificate', inventory_hostname) }}"
  loop_control: {loop_var: __rotate_reader, label: "{{ __rotate_reader.role }}"}

- name: Verify this host's services
  ansible.builtin.import_tasks: rotate_health.yml

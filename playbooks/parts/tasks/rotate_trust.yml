---
# The authorities that there are, for this host.
- name: Install the current CA bundle
  ansible.builtin.include_role:
    name: sutazai.platform.pki
    tasks_from: rotate_trust
    public: true

- name: Find the services that still have the CA bundle from their start
  sutazai.platform.clustered_service:
    name: "{{ item.unit }}"
    restart_paths: ["{{ pki_directory }}/ca.crt"]
  loop: "{{ groups | sutazai.platform.roles_with('restart', inventory_hostname, gateway_engine | default('')) | selectattr('loads_ca', 'eq', 'restart') }}"
  loop_control: {label: "{{ item.role }}"}
  register: __rotate_started

- name: Restart the services to load the CA bundle
  ansible.builtin.include_role:
    name: "sutazai.platform.{{ __rotate_stale }}"
    tasks_from: restart
  loop: "{{ __rotate_started.results | selectattr('restart_needed') | map(attribute='item.role') }}"
  loop_control: {loop_var: __rotate_stale}

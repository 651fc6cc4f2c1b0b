---
- name: Verify the services that use the host certificate
  ansible.builtin.include_role:
    name: "sutazai.platform.{{ __rotate_user.role }}"
    tasks_from: verify
  loop: "{{ __rotate_roles }}"
  loop_control: {loop_var: __rotate_user, label: "{{ __rotate_user.role }}"}
  when: __rotate_user.shows_certificate or __rotate_user.loads_ca == 'script'
  vars: &roles
    __rotate_roles: "{{ groups | sutazai.platform.roles_with('verify', inventory_hostname, gateway_engine | default('')) }}"
    pgbackrest_max_age_hours: 0 # an old backup has nothing to do with the certificate

# Consul's own checks need the CA too.
- name: Verify that Consul's HTTPS health checks pass
  ansible.builtin.include_role:
    name: sutazai.platform.consul_service
    tasks_from: verify
  vars:
    <<: *roles
    consul_service_name: "{{ lookup('ansible.builtin.vars', item.role ~ '_service', default=item.role) }}"
  loop: "{{ __rotate_roles | selectattr('checked_by_https') }}"
  loop_control:
    label: "{{ item.role }}"
  when: lookup('ansible.builtin.vars', item.role ~ '_register_service', default=true) | bool

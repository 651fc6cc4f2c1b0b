---
# A restart needs no order: the active controller releases its lock, and another one takes over.
- name: Start or restart the autoscaler
  sutazai.platform.clustered_service:
    units: >-
      {%- set units = [] -%}
      {%- for unit in __autoscaler_units -%}
      {%- set paths = __autoscaler_restart_paths + ['/etc/systemd/system/' ~ unit ~ '.service'] -%}
      {%- set _ = units.append({'name': unit, 'restart_paths': paths, 'on_stale': 'restart'}) -%}
      {%- endfor -%}
      {{ units }}

# A manager that has become an agent doesn't decide any more.
- name: Check whether the autoscaler's controller is installed on this Swarm worker
  ansible.builtin.stat:
    path: "{{ __autoscaler_manager_unit }}"
  register: __autoscaler_former
  when: not __autoscaler_decides

- name: Remove the autoscaler's controller from a node that is no longer a manager
  when: not __autoscaler_decides and __autoscaler_former.stat.exists
  block:
    - name: Deregister the autoscaler from Consul
      ansible.builtin.include_role:
        name: sutazai.platform.consul_service
        tasks_from: absent
      vars:
        consul_service_name: "{{ autoscaler_service }}"

    - name: Stop and disable the scaling controller
      sutazai.platform.clustered_service:
        name: sutazai-autoscaler
        state: stopped
        enabled: false

    - name: Delete the systemd unit of the scaling controller
      sutazai.platform.files:
        files: [{path: "{{ __autoscaler_manager_unit }}", state: absent}]

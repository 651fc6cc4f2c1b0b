---
# The edge must be able to start while Consul is unavailable, so release.yml reports that case after the change.
- name: Update the marks of the outdated edge hosts in Consul
  when: inventory_hostname == ansible_play_batch[0] # run_once would end the play if the server is unreachable
  delegate_to: "{{ __edge_fence_server }}"
  no_log: true
  module_defaults:
    ansible.builtin.uri:
      headers: {X-Consul-Token: "{{ edge_fence_consul_management_token }}"}
      use_proxy: false
  block:
    - name: Read the marks of the outdated edge hosts
      ansible.builtin.uri:
        url: "{{ __edge_fence_api }}{{ __edge_fence_entry }}"
        status_code: [200, 403, 404, 500, -1]
      register: __edge_fence_found
      check_mode: false
      ignore_unreachable: true
      any_errors_fatal: false

    - name: Mark the edge hosts that are down, and release the updated hosts
      ansible.builtin.uri:
        url: "{{ __edge_fence_api }}/v1/config"
        method: PUT
        body_format: json
        body: {Kind: service-defaults, Name: "{{ __edge_fence_name }}", Meta: "{{ __edge_fence_wanted_marks }}"}
      # Without the entry, Consul logs an error for each of the fences' queries.
      when: __edge_fence_available and (__edge_fence_found.status == 404 or __edge_fence_wanted_marks != __edge_fence_marks)
      changed_when: true

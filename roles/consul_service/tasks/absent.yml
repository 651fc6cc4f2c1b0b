---
- name: Remove the Consul service definition of {{ consul_service_id }}
  ansible.builtin.file:
    path: "{{ __consul_service_file }}"
    state: absent

# The directory is younger than the last reload when something in it was removed.
- name: Reload Consul to deregister {{ consul_service_id }}
  sutazai.platform.clustered_service:
    name: "{{ __consul_service_unit }}"
    reload_paths: ["{{ __consul_service_directory }}"]

- name: Delete the Consul ACL token of {{ consul_service_id }}
  sutazai.platform.consul_cluster:
    url: "{{ __consul_service_url }}"
    token: "{{ consul_service_management_token }}"
    wait_seconds: "{{ consul_service_wait_seconds }}"
    tokens:
      - name: "{{ __consul_service_token_name }}"
        state: absent
  delegate_to: "{{ __consul_service_api_host }}"
  no_log: true

---
- name: Validate the Consul service settings
  ansible.builtin.import_tasks: preflight.yml
- name: Register the service in Consul
  ansible.builtin.import_tasks: several.yml
  vars:
    consul_service_list:
      - name: "{{ consul_service_name }}"
        id: "{{ consul_service_id }}"
        port: "{{ consul_service_port }}"
        address: "{{ consul_service_address }}"
        tags: "{{ consul_service_tags }}"
        meta: "{{ consul_service_meta }}"
        checks: "{{ consul_service_checks }}"
        extra: "{{ consul_service_extra }}"
        policies: "{{ consul_service_policies }}"
        token_file: "{{ consul_service_token_file }}"
        token_owner: "{{ consul_service_token_owner }}"

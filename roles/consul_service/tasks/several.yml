---
- name: Register the services without logging their tokens
  block:
    # Only Consul servers may receive the management token.
    - name: Create a client's service tokens on a Consul server
      sutazai.platform.consul_services:
        <<: &options
          url: "{{ __consul_service_url }}"
          host: "{{ inventory_hostname }}"
          services: "{{ consul_service_list }}"
          wait_seconds: "{{ consul_service_wait_seconds }}"
          reissue_before: "{{ consul_service_reissue_tokens_before }}"
          retire_former: "{{ consul_service_retire_former_tokens }}"
        token: "{{ consul_service_management_token }}"
        tokens_only: true
      delegate_to: "{{ __consul_service_api_host }}"
      throttle: 20 # sshd accepts few sessions at once
      register: __consul_service_issued
      no_log: true
      when: not __consul_service_on_server

    - name: Register the Consul service {{ consul_service_list | map(attribute="name") | join(", ") }}
      sutazai.platform.consul_services:
        <<: *options
        token: "{{ consul_service_management_token if __consul_service_on_server else omit }}"
        service_tokens: "{{ __consul_service_issued.service_tokens | default(omit) }}"
        version: "{{ __consul_service_issued.version | default(omit) }}"
        directory: "{{ __consul_service_directory }}"
        group: "{{ __consul_service_group }}"
        unit: "{{ __consul_service_unit }}"
      no_log: true
  rescue:
    - name: Report why the registration in Consul failed
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.msg | default('The task failed without a message.') }}"

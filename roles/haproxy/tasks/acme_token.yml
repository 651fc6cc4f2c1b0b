---
- name: Create the Consul ACL token for the ACME certificates
  sutazai.platform.consul_cluster:
    report_problems: true
    url: "{{ __haproxy_consul_url }}"
    token: "{{ haproxy_consul_management_token }}"
    wait_seconds: "{{ haproxy_wait_seconds }}"
    reissue_before: "{{ haproxy_reissue_token_before }}"
    retire_former: "{{ haproxy_retire_former_token }}"
    policies:
      - name: &policy "acme-{{ inventory_hostname | regex_replace('[^A-Za-z0-9_-]', '-') }}"
        description: &description "ACME certificates on {{ inventory_hostname }}"
        rules: key_prefix "{{ __haproxy_acme_prefix }}" { policy = "write" }
    tokens:
      - {name: "acme/{{ inventory_hostname }}", description: *description, policies: [*policy]}
  delegate_to: "{{ __haproxy_consul_host }}"
  register: __haproxy_token
  no_log: true

- name: Fail if the Consul ACL token for the ACME certificates could not be created
  ansible.builtin.assert:
    that: __haproxy_token.healthy
    quiet: true
    fail_msg: "{{ __haproxy_token.problems | join('\n') }}"

- name: Write the Consul ACL token for the ACME certificates
  sutazai.platform.files:
    files:
      - path: "{{ __haproxy_acme_directory }}/token"
        content: "{{ __haproxy_token.tokens['acme/' ~ inventory_hostname].secret_id }}"
        mode: "0600"
  diff: false
  no_log: true

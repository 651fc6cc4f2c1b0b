---
# Over loopback, because the firewall closes the status port to the managers.
- name: Query the load balancers for the fingerprint of their signing key
  ansible.builtin.uri:
    url: "http://127.0.0.1:{{ lookup('sutazai.platform.host_variable', 'haproxy_status_port', host=item, default=8404) }}/identity"
    return_content: true
    use_proxy: false
    status_code: [200, 403, 503, -1] # 403 and 503: it does not sign; -1: it is not running
  loop: "{{ groups['load_balancers'] | default([]) | reject('in', groups['platform_down'] | default([])) | list }}"
  delegate_to: "{{ item }}"
  become: false
  ignore_unreachable: true # a dead load balancer sends no requests
  any_errors_fatal: false # otherwise the play ends even for an ignored unreachable host
  register: __agent_signers

- name: Fail if the agents would reject a load balancer's requests
  ansible.builtin.assert:
    that: __agent_rejected_signers | length == 0
    fail_msg: >-
      The agents were not changed, because they would reject every request from {{ __agent_rejected_signers | join(', ') }}. These load balancers do not
      sign requests, or use a key that the agents would lack. If you are upgrading or enabling authentication, run sutazai.platform.gateway without --limit
      first. Otherwise, add their key to platform_identity_keys, or copy identity.keys from the controller that deployed them
      (docs/lookup/gateway.md#signed-identity).
    quiet: true

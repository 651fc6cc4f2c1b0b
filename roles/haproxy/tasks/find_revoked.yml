---
- name: Read the digests of the deployed API keys
  ansible.builtin.command:
    argv: [grep, --only-matching, --perl-regexp, 'acl by-\S+ var\(txn\.digest\) -m str \K[0-9a-f]{64}', "{{ __haproxy_configuration }}"]
    removes: "{{ __haproxy_configuration }}"
  register: __haproxy_digests
  changed_when: false # it only reads
  failed_when: __haproxy_digests.rc not in [0, 1]
  no_log: true
  when: __haproxy_callers | length > 0 and not ansible_check_mode # check mode would print each change twice

- name: Group the load balancers that accept a key that the inventory lacks
  ansible.builtin.group_by:
    key: load_balancers_with_revoked_keys
  changed_when: false # a group in memory
  when: __haproxy_digests.stdout_lines | default([]) | select('match', '[0-9a-f]{64}$') | difference(__wanted) | length > 0
  vars:
    __wanted: "{{ __haproxy_callers | map(attribute='keys') | flatten | map('string') | map('hash', 'sha256') }}"

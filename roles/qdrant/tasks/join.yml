---
- name: Prepare the Qdrant node's first start
  sutazai.platform.qdrant_peer:
    <<: &peer
      members: "{{ __qdrant_members }}"
      api_key: "{{ qdrant_password }}"
      ca_file: "{{ qdrant_tls_ca_file }}"
      name: "{{ inventory_hostname }}"
    data_directory: "{{ qdrant_data_directory }}"
    step: prepare
    replace: "{{ qdrant_replace_member == inventory_hostname }}"
    wait_seconds: "{{ 0 if ansible_check_mode else qdrant_wait_seconds }}"
  register: __qdrant_join

- name: Prevent a second Qdrant cluster
  when: inventory_hostname == qdrant_founder and not __qdrant_join.joined and not __qdrant_join.bootstrap and not ansible_check_mode
  block:
    - name: Check the other Qdrant hosts for the data of a cluster
      sutazai.platform.qdrant_peer:
        <<: *peer
        data_directory: "{{ __directory }}"
        step: inspect
      vars:
        __directory: "{{ hostvars[item].qdrant_data_directory | default(qdrant_data_directory) }}"
      delegate_to: "{{ item }}"
      loop: "{{ __qdrant_other_members }}"
      register: __qdrant_elsewhere

    - name: Fail if a stopped Qdrant cluster exists
      ansible.builtin.assert:
        that: __joined | length == 0
        quiet: true
        fail_msg: >-
          {{ inventory_hostname }} has no Qdrant data and would create a second cluster, because Qdrant on {{ __joined | join(', ') }} does not respond.
          Start Qdrant there, and run the playbook again.
      vars:
        __joined: "{{ __qdrant_elsewhere.results | default([]) | selectattr('joined') | map(attribute='item') | list }}"

- name: Select the peer from which the Qdrant node bootstraps
  sutazai.platform.files:
    files:
      - path: "{{ __qdrant_bootstrap_file }}"
        content: "{{ 'QDRANT_BOOTSTRAP=' ~ __uri if __uri else '' }}\n"
  vars:
    __uri: "{{ __qdrant_join.bootstrap or (__qdrant_peers[qdrant_founder] if inventory_hostname != qdrant_founder else '') }}"
  when: not __qdrant_join.joined

---
- name: Wait until the new Qdrant node has stored its Raft state
  sutazai.platform.qdrant_peer:
    <<: &peer
      members: "{{ __qdrant_members }}"
      api_key: "{{ qdrant_password }}"
      ca_file: "{{ qdrant_tls_ca_file }}"
      name: "{{ inventory_hostname }}"
    data_directory: "{{ qdrant_data_directory }}"
    step: inspect
  register: __qdrant_stored
  until: __qdrant_stored.joined | default(false)
  retries: "{{ qdrant_wait_seconds | int // 2 }}"
  delay: 2
  when: not __qdrant_join.joined and not ansible_check_mode

# Qdrant bootstraps only without a Raft state. With this setting, a bootstrap node that loses its disk does not create a second cluster.
- name: Set another member as the Qdrant node's bootstrap peer
  sutazai.platform.files:
    files:
      - path: "{{ __qdrant_bootstrap_file }}"
        content: "{{ 'QDRANT_BOOTSTRAP=' ~ __qdrant_peers[__qdrant_other_members | first] if __qdrant_other_members else '' }}\n"

- name: Copy the replicas of the replaced Qdrant peer to this node
  sutazai.platform.qdrant_peer:
    <<: *peer
    data_directory: "{{ qdrant_data_directory }}"
    step: replicate
    wait_seconds: "{{ qdrant_transfer_seconds }}"

---
- name: Apply Patroni's dynamic configuration
  sutazai.platform.patroni_config:
    members: "{{ __patroni_member_addresses }}"
    prefer: "{{ __patroni_cluster.leader }}"
    port: "{{ patroni_rest_port }}"
    ca_file: "{{ patroni_tls_ca_file }}"
    cert_file: "{{ patroni_tls_cert_file }}"
    key_file: "{{ patroni_tls_key_file }}"
    username: "{{ patroni_rest_user }}"
    password: "{{ patroni_rest_password }}"
    config: "{{ __patroni_dynamic }}"
  register: __patroni_config
  run_once: true

- name: Manage the users, databases and partitioned tables on the leader
  ansible.builtin.import_tasks: contents.yml

- name: Find the members with a pending restart
  sutazai.platform.patroni_cluster_info:
    members: "{{ __patroni_member_addresses }}"
    leaving: "{{ patroni_removed_members }}"
    port: "{{ patroni_rest_port }}"
    ca_file: "{{ patroni_tls_ca_file }}"
    # A changed setting reaches a member within one loop.
    settle_seconds: "{{ patroni_loop_wait_seconds | int + 2 if __patroni_config is changed or __patroni_service.reloaded else 0 }}"
  register: __patroni_cluster
  run_once: true

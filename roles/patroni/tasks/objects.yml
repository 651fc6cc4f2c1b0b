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

# A reload of a newly started Patroni, as at every boot, removes restore_command from postgresql.conf. A pg_rewind that is
# about to start then fails, and Patroni does not try again. Patroni never rewrites this file, and new replicas copy it.
- name: Keep restore_command in postgresql.base.conf for pg_rewind
  ansible.builtin.lineinfile:
    path: "{{ __patroni_data_directory }}/postgresql.base.conf"
    regexp: "^restore_command = .* # Managed by Ansible$"
    line: "restore_command = '{{ __patroni_restore_command }}' # Managed by Ansible"
    state: "{{ 'present' if patroni_backup_stanza else 'absent' }}"
  vars:
    # The replica has not copied the file yet. If that takes long, the health check reports it.
    __missing: "{{ __patroni_base_file.rc | default(0) == 257 }}"
  register: __patroni_base_file
  failed_when: __patroni_base_file is failed and not __missing
  until: not __missing or ansible_check_mode or __patroni_base_file.attempts > 20
  retries: 21
  delay: 1

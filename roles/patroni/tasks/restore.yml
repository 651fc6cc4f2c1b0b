---
# On one member, with every Patroni stopped and the files brought back.
- name: Load the variables for this Debian release
  ansible.builtin.include_vars: "debian-{{ ansible_facts['distribution_major_version'] }}.yml"

- name: Replay WAL on the restored data directory
  sutazai.platform.postgresql_recovery:
    data_directory: "{{ __patroni_data_directory }}"
    bin_directory: "{{ __patroni_bin_directory }}"
    restore_command: "{{ __patroni_recovery_command }}"
    target_time: "{{ patroni_restore_target_time }}"
    target_timeline: "{{ patroni_restore_target_timeline }}"
    minimum_lsn: "{{ patroni_restore_minimum_lsn }}"
    wait_seconds: "{{ patroni_restore_timeout_seconds }}"
  register: __patroni_recovered

- name: Delete the old cluster state from Consul
  sutazai.platform.patroni_forget:
    scope: "{{ patroni_scope }}"
    url: "{{ patroni_consul_url }}"
    configuration_file: "{{ __patroni_configuration_file }}"
    wait_seconds: "{{ 3 * (patroni_ttl_seconds | int) }}"

- name: Remove the drop-in that prevents Patroni from starting
  sutazai.platform.files:
    files:
      - {path: "{{ __patroni_restoring }}", state: absent}

- name: Start Patroni on the recovered database
  sutazai.platform.clustered_service:
    name: "{{ __patroni_unit }}"

- name: Wait until the restored member is the leader
  sutazai.platform.patroni_cluster_info:
    members: "{{ {inventory_hostname: platform_address} }}"
    port: "{{ patroni_rest_port }}"
    ca_file: "{{ patroni_tls_ca_file }}"
    synchronous: false
    wait_seconds: "{{ patroni_health_timeout_seconds }}"
  register: __patroni_cluster

- name: Fail if the restored member is not the leader
  ansible.builtin.assert:
    that: __patroni_cluster.leader == inventory_hostname
    fail_msg: |-
      {{ inventory_hostname }} was restored but is not the leader after {{ patroni_health_timeout_seconds }} s. The other members stay stopped.
      {{ __patroni_cluster.problems | join('\n') }}
    quiet: true
  when: not ansible_check_mode

# The superuser comes in through the socket; replicas need the other two. They are stopped still: with patroni_synchronous_mode_strict a commit
# would wait for one of them, and so for ever.
- name: Reset the replication and rewind passwords to the inventory's values
  community.postgresql.postgresql_user:
    login_unix_socket: "{{ __patroni_socket_directory }}"
    login_port: "{{ patroni_postgresql_port }}"
    login_user: "{{ patroni_superuser }}"
    name: "{{ item.name }}"
    password: "{{ item.password }}"
  environment:
    PGOPTIONS: -c synchronous_commit=local
  become: true
  become_user: postgres
  loop:
    - {name: "{{ patroni_replication_user }}", password: "{{ patroni_replication_password }}"}
    - {name: "{{ patroni_rewind_user }}", password: "{{ patroni_rewind_password }}"}
  loop_control:
    label: "{{ item.name }}"
  no_log: true
  when: not ansible_check_mode

---
- name: Set up the memory database on the leader
  delegate_to: "{{ __patroni_cluster.leader }}"
  run_once: true
  become: true
  become_user: postgres
  module_defaults:
    community.postgresql.postgresql_db: &login
      login_unix_socket: "{{ __patroni_socket_directory }}"
      login_port: "{{ patroni_postgresql_port }}"
      login_user: "{{ patroni_superuser }}"
    community.postgresql.postgresql_ext: *login
  block:
    - name: Create the memory database
      community.postgresql.postgresql_db:
        name: "{{ __patroni_agent_memory_name }}"
        owner: "{{ __patroni_agent_memory_name }}"
        encoding: UTF8
      register: __patroni_agent_memory_made

    # Any member can become the leader, so all of them need the package first. The workers also work without the extension.
    - name: Create the pgvector extension
      community.postgresql.postgresql_ext:
        login_db: "{{ __patroni_agent_memory_name }}"
        name: vector
      when:
        - __patroni_pgvector_packages | length > 0
        - patroni_members | difference(ansible_play_hosts) | length == 0
        - not (ansible_check_mode and __patroni_agent_memory_made is changed)

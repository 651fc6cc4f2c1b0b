---
- name: Register the read-write and read-only services in Consul
  ansible.builtin.include_role:
    name: sutazai.platform.consul_service
    tasks_from: several
  vars:
    consul_service_list:
      - name: "{{ pgbouncer_service_rw }}"
        port: "{{ pgbouncer_port }}"
        meta: {metrics_port: "{{ pgbouncer_patroni_port | string }}", metrics_job: postgresql}
        token_file: "{{ __pgbouncer_consul_token_file }}"
        token_owner: postgres
        checks:
          - name: Patroni leads here
            http: "https://127.0.0.1:{{ pgbouncer_patroni_port }}/primary"
            <<: &patroni
              tls_server_name: localhost
              method: HEAD
              notes: no fault # one member passes, the others don't
              interval: "{{ pgbouncer_service_check_interval_seconds }}s"
              timeout: 3s
          - &pgbouncer
            name: PgBouncer takes connections
            tcp: "127.0.0.1:{{ pgbouncer_port }}"
            interval: 2s
            timeout: 2s
      - name: "{{ pgbouncer_service_ro }}"
        port: "{{ pgbouncer_port }}"
        checks:
          - name: Patroni follows here
            http: "https://127.0.0.1:{{ pgbouncer_patroni_port }}{{ pgbouncer_service_ro_path }}"
            <<: *patroni
          - *pgbouncer
  when: pgbouncer_register_service

---
argument_specs:
  main:
    short_description: Run a PgBouncer for each application on a Swarm host
    description:
      - >-
        Each PgBouncer listens on its application's gateway address, accepts the user, password and database name of the Compose file, and connects
        to the PostgreSQL leader with verified TLS and the application's own role.
    options: &options
      application_postgresql_applications:
        description: The applications, with their secrets. The default is the result of the lookup C(sutazai.platform.applications).
        type: list
        elements: dict
      application_postgresql_max_connections:
        description: Number of PostgreSQL connections that all applications together may open.
        type: int
        default: "{{ platform_postgresql_max_connections | default(200) | int // 2 }}"
      application_postgresql_reserved_connections:
        description: Number of PostgreSQL connections that must remain for the platform when the applications use all of theirs.
        type: int
        default: "{{ platform_postgresql_max_connections | default(200) }}"
      application_postgresql_leader_name:
        description: DNS name of the leader. The members' certificates must contain it.
        type: str
        default: postgresql-rw.service.consul
      application_postgresql_server_port:
        description: Port of PostgreSQL on the members.
        type: int
        default: "{{ platform_postgresql_port | default(5432) }}"
      application_postgresql_tls_ca_file:
        description: CA bundle that verifies the members' certificates.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      application_postgresql_tls_reload_directory:
        description: Directory of the scripts that run after a certificate renewal.
        type: path
        default: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d"
      application_postgresql_health_timeout_seconds:
        description: How long to wait for a leader, in seconds.
        type: int
        default: 60
      application_postgresql_members:
        description: Inventory names of the PostgreSQL members.
        type: list
        elements: str
        default: "{{ groups['postgresql'] | default([]) + groups['postgresql_removed'] | default([]) }}"
      application_postgresql_patroni_port:
        description: Port of Patroni's REST API.
        type: int
        default: "{{ platform_patroni_port | default(8008) }}"
      application_postgresql_superuser:
        description: Name of PostgreSQL's superuser.
        type: str
        default: "{{ platform_postgresql_superuser | default('postgres') }}"
  databases:
    short_description: Create each application's role, database and extensions on the leader
    options: *options
  verify:
    short_description: Verify that each PgBouncer reaches its database on the leader
    options: *options
  restart:
    short_description: Restart the applications' PgBouncers on this host
    options: *options
  drain:
    short_description: Stop the applications' PgBouncers on this host
    options: *options
  leave:
    short_description: Remove the applications' PgBouncers and their passwords from this host
    options: {}

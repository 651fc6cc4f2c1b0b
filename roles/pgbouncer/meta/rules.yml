---
rules:
  - holds: "{{ inventory_hostname in pgbouncer_members }}"
    otherwise: "{{ inventory_hostname }} is not in pgbouncer_members. Add the host to the group postgresql, or do not apply the pgbouncer role to it."
  - holds: "{{ pgbouncer_max_database_connections | int < pgbouncer_postgresql_max_connections | int }}"
    otherwise: >-
      pgbouncer_max_database_connections is {{ pgbouncer_max_database_connections }}. Set it lower than pgbouncer_postgresql_max_connections
      ({{ pgbouncer_postgresql_max_connections }}, the cluster's max_connections), to leave connections for Patroni and administrators.
  - holds: "{{ pgbouncer_max_client_connections | int + 2 * (pgbouncer_max_database_connections | int) < pgbouncer_open_files_limit | int }}"
    otherwise: >-
      pgbouncer_open_files_limit is {{ pgbouncer_open_files_limit }}, which is too low for pgbouncer_max_client_connections
      ({{ pgbouncer_max_client_connections }}) plus the server connections. Set it to more than
      {{ pgbouncer_max_client_connections | int + 2 * (pgbouncer_max_database_connections | int) }}.
  - holds: >-
      {{ not pgbouncer_register_service
         or [pgbouncer_service_rw, pgbouncer_service_ro] | reject('match', '^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$') | length == 0 }}
    otherwise: >-
      pgbouncer_service_rw ({{ pgbouncer_service_rw }}) and pgbouncer_service_ro ({{ pgbouncer_service_ro }}) must be DNS labels. Use up to 63
      lowercase letters, digits and hyphens, with no hyphen at the start or end.

---
# The role pgbouncer writes listen.ini, so its instance can still start on this host. An existing installation is not changed.
- name: Prevent the Debian package from starting its example instance
  sutazai.platform.files:
    files:
      - {path: /etc/systemd/system/pgbouncer.service.d, state: directory, mode: "0755"}
      - path: /etc/systemd/system/pgbouncer.service.d/sutazai-applications.conf
        content: |
          # Managed by Ansible (sutazai.platform.application_postgresql).
          [Unit]
          ConditionPathExists=/etc/pgbouncer/listen.ini
  when: "'/usr/sbin/pgbouncer' not in __application_postgresql_paths"

- name: Install PgBouncer and the health check's driver, and create their user
  sutazai.platform.packages:
    name: [pgbouncer, python3-psycopg2]
    # Not postgres, which is the superuser on a database host.
    user:
      name: "{{ __application_postgresql_name }}"
      home: /nonexistent

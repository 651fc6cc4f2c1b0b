---
# The old platform's inventory, for the playbooks of the migration alone.
legacy:
  children:
    legacy_postgresql:
      hosts:
        old-1:
          migration_postgresql_database: application
          migration_postgresql_password: "{{ patroni_superuser_password }}"
          migration_postgresql_leave: [large objects]
    legacy_pgbouncer:
      hosts:
        old-1:
          migration_pgbouncer_old: host=127.0.0.1 port=5432
          migration_pgbouncer_new: host=postgresql-rw.service.consul port=6432
          migration_pgbouncer_password: "{{ patroni_superuser_password }}"
    legacy_rabbitmq:
      hosts:
        old-1:
          migration_rabbitmq_password: "{{ rabbitmq_admin_password }}"
          migration_rabbitmq_leave: [celery] # the old agents' own
    legacy_gateway:
      hosts:
        old-1:
          migration_gateway_callers: [X-Caller, address]
          migration_gateway_port: 443
          migration_gateway_cert_file: /etc/sutazai/pki/host.crt
          migration_gateway_key_file: /etc/sutazai/pki/host.key
          migration_dns_name: api.company.test
          migration_dns_servers: ["{{ platform_address }}"]
          migration_dns_key_name: migration
          migration_dns_key_secret: "{{ (patroni_superuser_password | hash('sha256'))[:32] | b64encode }}"
          migration_gate_seconds: 15
          migration_gate_requests: 3 # one caller of a hundred asks every five seconds
          migration_gate_slower: 4 # both platforms and all clients share the machine's processors

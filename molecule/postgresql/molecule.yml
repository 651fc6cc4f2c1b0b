---
# Three Patroni members with PgBouncer, and two backup repositories.
platforms:
  - name: molecule-postgresql-1
    groups: [prepare_base, prepare_pki, prepare_consul, postgresql]
  - name: molecule-postgresql-2
    groups: [prepare_base, prepare_pki, prepare_consul, postgresql]
  - name: molecule-postgresql-3
    groups: [prepare_base, prepare_pki, prepare_consul, postgresql]
  - name: molecule-postgresql-4
    groups: [prepare_base, prepare_pki, prepare_consul, consul_servers, backup]
  - name: molecule-postgresql-5
    groups: [prepare_base, prepare_pki, prepare_consul, backup]
provisioner:
  env:
    MOLECULE_TESTS: patroni pgbouncer pgbackrest
  inventory:
    group_vars:
      postgresql:
        patroni_partitioned_tables:
          - database: application
            owner: application
            table: agent_data
            columns:
              - {name: id, type: bigserial}
              - {name: agent_id, type: uuid}
              - {name: tenant_id, type: int}
              - {name: data, type: jsonb}
              - {name: created_at, type: timestamp}
            primary_key: [tenant_id, id]
            key: tenant_id
            partitions:
              - {name: agent_data_tenant_1, from: 1, to: 1000}
              - {name: agent_data_tenant_2, from: 1000, to: 2000}
            rule: {width: 1000, keep_ahead: 2, name: "{table}_tenant_{number}"}
            gaps: forbid

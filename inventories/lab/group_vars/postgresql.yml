---
# The shortest failover that Consul allows (ttl 20 s, loop 5 s). The failover figures in docs/understand/results.md use it.
patroni_rto_preset: fast

# The agents' data, a range of tenants in each partition; two more than are used are kept ready. (A tenant's rows have the primary key
# (tenant_id, id): PostgreSQL wants the partition key in it.)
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

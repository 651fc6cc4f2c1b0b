---
# The shortest failover that Consul allows. The failover figures in docs/understand/results.md use it.
patroni_rto_preset: fast

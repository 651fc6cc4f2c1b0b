---
# The playbook new_inventory creates vault.yml with generated values (docs/start/install.md). To create vault.yml manually:
#   1. Copy this file to vault.yml, which overrides it. Preflight rejects the placeholder values.
#   2. Replace each value: uuidgen for the management token, openssl rand -base64 32 for the gossip key, openssl rand -hex 16 for the others.
#   3. Run ansible-vault encrypt vault.yml.

# The platform's secrets. A value can also be a lookup:
#   redis_admin_password: "{{ lookup('community.hashi_vault.hashi_vault', 'secret/redis:admin') }}"

# To rotate a secret, see docs/operate/secrets.md. During a rotation, the old value stays valid while its variable is set: redis_previous_admin_password,
# redis_previous_replication_password, redis_previous_application_password, redis_previous_agent_password, redis_previous_sentinel_password,
# platform_consul_previous_management_token.

platform_consul_management_token: change-me-uuid
consul_gossip_key: change-me-base64-of-32-bytes
pki_ca_passphrase: change-me-pki-ca

rabbitmq_erlang_cookie: change-me-rabbitmq-erlang-cookie
rabbitmq_admin_password: change-me-rabbitmq-admin
rabbitmq_application_password: change-me-rabbitmq-application

redis_admin_password: change-me-redis-admin
redis_replication_password: change-me-redis-replication
redis_application_password: change-me-redis-application
redis_sentinel_password: change-me-redis-sentinel

patroni_superuser_password: change-me-patroni-superuser
patroni_replication_password: change-me-patroni-replication
patroni_rewind_password: change-me-patroni-rewind
patroni_rest_password: change-me-patroni-rest
patroni_application_password: change-me-patroni-application
pgbouncer_auth_password: change-me-pgbouncer-auth

# Encrypts the database backups. Keep a copy outside the platform: a restore is impossible without it.
pgbackrest_cipher_passphrase: change-me-pgbackrest-cipher

# Secrets of the request path. Clients send gateway_api_key as their API key, including clients of the OpenAI-compatible API.
gateway_api_key: change-me-gateway-key-of-the-first-caller
# The load balancers sign each request's identity with the first key. Agents accept every key in the list.
platform_identity_keys: [change-me-identity-key-of-the-platform]
# The applications' store passwords and the key of their backups are derived from this key. It cannot be rotated.
platform_applications_key: change-me-key-of-the-platforms-applications
agent_rabbitmq_password: change-me-agent-rabbitmq
agent_redis_password: change-me-agent-redis
celery_rabbitmq_password: change-me-celery-rabbitmq
autoscaler_rabbitmq_password: change-me-autoscaler-rabbitmq
flower_rabbitmq_password: change-me-flower-rabbitmq
celery_history_password: change-me-celery-history
agent_history_password: change-me-agent-history
celery_memory_password: change-me-celery-memory
flower_password: change-me-flower
registry_password: change-me-registry
neo4j_password: change-me-neo4j
qdrant_password: change-me-qdrant

# Secrets of the monitoring services.
prometheus_password: change-me-prometheus
prometheus_probe_key: change-me-api-key-of-the-monitoring-probe
redis_metrics_password: change-me-redis-metrics
grafana_admin_password: change-me-grafana-admin
otel_collector_password: change-me-otel-collector

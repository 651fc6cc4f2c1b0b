---
# Settings that the gateways, agents and workers share.

agent_image_source: registry
agent_registry_password: "{{ registry_password }}"
# The roles rabbitmq and redis create these users with only the permissions that agents need. Their passwords are in the vault.
agent_rabbitmq_user: agent
agent_redis_user: agent
kong_traces_password: "{{ otel_collector_password }}"
agent_tracing_password: "{{ otel_collector_password }}"

celery_redis_password: "{{ redis_application_password }}"
celery_tracing_password: "{{ otel_collector_password }}"

# The model that workers request from the group ollama (group_vars/ollama.yml). For another Ollama server, set celery_inference_url.
celery_inference_backend: http
celery_inference_model: smollm2

# The agents' memory and the model that embeds its passages (docs/run/workers.md#agent-memory).
celery_memory_store: postgresql
celery_embedding_model: minilm

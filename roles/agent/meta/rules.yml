---
rules:
  - holds: "{{ agent_image_source != 'artifact' or __agent_image_built or agent_image_artifact_sha256 is match('^(sha256:)?[0-9a-fA-F]{64}$') }}"
    otherwise: >-
      agent_image_artifact_sha256 must be the SHA-256 checksum of {{ agent_image_artifact_file }}, but is
      {{ agent_image_artifact_sha256 or 'empty' }}. `make agent-image` prints the checksum. To have the image built for you, leave agent_image and
      agent_image_artifact_url unset.
  - holds: "{{ agent_image_source != 'registry' or agent_image is match('^[^@/ ]+/[^@ ]+(:[A-Za-z0-9_.-]+|@sha256:[0-9a-f]{64})$') }}"
    otherwise: >-
      agent_image must include the registry and a tag or digest when agent_image_source is registry, but is {{ agent_image }}. Example:
      registry.service.consul:5000/sutazai/agent:0.1.0-46b2f3963436
  - holds: "{{ agent_image_source != 'registry' or agent_registry_user | length == 0 or agent_registry_password | length > 0 }}"
    otherwise: >-
      agent_registry_password must be set when agent_image_source is registry. Set it to the password of the user {{ agent_registry_user }}
      (registry_password for the platform's registry). If the registry needs no authentication, set agent_registry_user to ''.
  - holds: "{{ __agent_model_names | unique | length == __agent_model_names | length }}"
    otherwise: The names and aliases in agent_models or ollama_models must be unique, but are {{ __agent_model_names | join(', ') }}.
  - holds: "{{ __agent_consumer_errors | length == 0 }}"
    otherwise: "agent_consumer_limits is invalid: {{ __agent_consumer_errors | join(' ') }}"
  - holds: "{{ __agent_queue or agent_consumer_limits | length == 0 }}"
    otherwise: agent_consumer_limits needs Redis and the workers. Set agent_execution to queue, or remove the limits.
  - holds: "{{ agent_consumer_limits | length == 0 or not __agent_consumers or agent_identity_mode != 'none' }}"
    otherwise: With agent_identity_mode none, a request can avoid agent_consumer_limits. Set agent_identity_mode to signed.
  - holds: "{{ 30 <= agent_deadline_seconds | int <= 86400 }}"
    otherwise: platform_model_deadline_seconds (agent_deadline_seconds) is {{ agent_deadline_seconds }}. Set it to a number from 30 to 86400.
  - holds: "{{ agent_resume_seconds | int == 0 or agent_resume_seconds | int >= 5 }}"
    otherwise: agent_resume_seconds is {{ agent_resume_seconds }}. Set it to at least 5, or to 0 to never cancel a chat.
  - holds: "{{ not __agent_queue or agent_rabbitmq_nodes | length > 0 }}"
    otherwise: agent_rabbitmq_nodes must not be empty when agent_execution is queue. Add hosts to the group rabbitmq, or set agent_execution to local.
  - holds: "{{ not __agent_queue or agent_redis_nodes | length > 0 }}"
    otherwise: agent_redis_nodes must not be empty when agent_execution is queue. Add hosts to the group redis, or set agent_execution to local.
  - holds: "{{ not __agent_queue or agent_rabbitmq_password | length > 0 }}"
    otherwise: agent_rabbitmq_password must be set when agent_execution is queue. Set it to the password of the RabbitMQ user {{ agent_rabbitmq_user }}.
  - holds: "{{ not __agent_queue or agent_redis_password | length > 0 }}"
    otherwise: agent_redis_password must be set when agent_execution is queue. Set it to the password of the Redis user {{ agent_redis_user }}.
  - holds: "{{ not __agent_signed or groups['load_balancers'] | default([]) | length > 0 or platform_identity_keys is defined }}"
    otherwise: >-
      agent_identity_mode is signed, but the group load_balancers is empty, so the agents would reject every request. If your own load balancers sign
      requests, set platform_identity_keys. Otherwise, set agent_identity_mode to gateway (docs/lookup/gateway.md#your-own-load-balancers).
  - holds: "{{ agent_limit_processes | int == 0 or agent_limit_processes | int >= 64 }}"
    otherwise: agent_limit_processes is {{ agent_limit_processes }}, but each thread of an agent counts. Set it to at least 64, or to 0 for no limit.
  - holds: "{{ __agent_limit_errors | length == 0 }}"
    otherwise: "{{ __agent_limit_errors | join(' ') }}"
  - holds: "{{ agent_stop_grace_seconds | float > agent_lame_duck_seconds | float + agent_drain_seconds | float }}"
    otherwise: >-
      agent_stop_grace_seconds ({{ agent_stop_grace_seconds }}) must exceed the sum of agent_lame_duck_seconds ({{ agent_lame_duck_seconds }}) and
      agent_drain_seconds ({{ agent_drain_seconds }}). Otherwise agents are killed during a graceful shutdown.
  - holds: "{{ not agent_autoscaled or agent_minimum_replicas | int >= 1 }}"
    otherwise: agent_minimum_replicas must be at least 1, but is {{ agent_minimum_replicas }}.
  - holds: "{{ not agent_autoscaled or agent_minimum_replicas | int <= agent_replicas | int <= agent_maximum_replicas | int }}"
    otherwise: >-
      agent_replicas ({{ agent_replicas }}) must be between agent_minimum_replicas ({{ agent_minimum_replicas }}) and agent_maximum_replicas
      ({{ agent_maximum_replicas }}).

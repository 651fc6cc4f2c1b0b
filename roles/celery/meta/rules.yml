---
rules:
  - holds: "{{ __celery_workers | length > 0 }}"
    otherwise: celery_pools must define at least one worker for {{ inventory_hostname }}. Add a pool with queues, or raise celery_partition_copies.
  - holds: "{{ __celery_names | unique | length == __celery_names | length }}"
    otherwise: celery_pools must not have a pool named history, or named like the pool of a model, such as model-minilm. Rename the pool.
  - holds: "{{ __celery_model_pools | length == 0 or 'inference' in celery_pools | map(attribute='queues', default=[]) | flatten }}"
    otherwise: celery_pools must have a pool for the queue inference, because the pools of the other models copy its settings.
  - holds: "{{ __celery_bad_fallbacks | length == 0 }}"
    otherwise: >-
      The fallback of {{ __celery_bad_fallbacks | join(', ') }} is invalid. Only a chat model can have a fallback, which must be another of
      {{ __celery_chat_models | join(', ') }}.
  - holds: "{{ celery_models | map(attribute='url', default='') | select | reject('match', '^https?://[^/ ]+') | list | length == 0 }}"
    otherwise: celery_models has an invalid url. Use the API's base URL, such as https://llm.example.com/v1.
  - holds: "{{ celery_models | map(attribute='name') | difference(__celery_models | map(attribute='name')) | length == 0 }}"
    otherwise: celery_models is not in effect. Set it and celery_inference_backend (http or openai) in group_vars/all, and use each name once.
  - holds: "{{ 0 <= celery_history_retention_days | int <= 36500 }}"
    otherwise: celery_history_retention_days must be between 0 and 36500, but is {{ celery_history_retention_days }}.
  - holds: "{{ celery_history_writers | int >= 1 }}"
    otherwise: celery_history_writers must be at least 1, but is {{ celery_history_writers }}.
  - holds: "{{ celery_time_limit_seconds | int >= 1 }}"
    otherwise: celery_time_limit_seconds must be at least 1, but is {{ celery_time_limit_seconds }}.
  - holds: "{{ celery_model_slots | int(-1) >= 0 }}"
    otherwise: celery_model_slots must be 0 (automatic) or a positive number, but is {{ celery_model_slots }}.
  - holds: "{{ celery_model_slots_concurrency_maximum | int >= 1 }}"
    otherwise: celery_model_slots_concurrency_maximum must be at least 1, but is {{ celery_model_slots_concurrency_maximum }}.
  - holds: "{{ 1 <= celery_results_memory_percent | int <= 100 }}"
    otherwise: celery_results_memory_percent must be between 1 and 100, but is {{ celery_results_memory_percent }}.
  - holds: "{{ 1 <= celery_results_tenant_memory_percent | int <= 100 }}"
    otherwise: celery_results_tenant_memory_percent must be between 1 and 100, but is {{ celery_results_tenant_memory_percent }}.
  - holds: "{{ celery_deliveries | int >= 1 }}"
    otherwise: celery_deliveries must be at least 1, but is {{ celery_deliveries }}.
  - holds: "{{ celery_inference_backend == 'echo' or celery_inference_model | length > 0 }}"
    otherwise: celery_inference_model must be set when celery_inference_backend is http or openai. Set it to the name of a model on the model server.
  - holds: "{{ celery_inference_backend != 'openai' or celery_inference_url is search('^https?://[^/]+/.') }}"
    otherwise: celery_inference_url must be the API's base URL, such as https://llm.example.com/v1, when celery_inference_backend is openai.
  - holds: "{{ celery_inference_max_tokens | int >= 1 }}"
    otherwise: celery_inference_max_tokens must be at least 1, but is {{ celery_inference_max_tokens }}.
  - holds: "{{ celery_time_limit_seconds | int < 1 or celery_inference_timeout_seconds | int < celery_time_limit_seconds | int }}"
    otherwise: >-
      celery_inference_timeout_seconds ({{ celery_inference_timeout_seconds }}) must be less than celery_time_limit_seconds
      ({{ celery_time_limit_seconds }}). Otherwise a task is killed while it waits for the model.
  - holds: "{{ not __celery_memory_database or celery_memory_password | length > 0 }}"
    otherwise: celery_memory_password must be set when celery_memory_store is {{ celery_memory_store }}. Add a new password to the vault.
  - holds: "{{ not __celery_memory_database or celery_memory_nodes | length > 0 }}"
    otherwise: celery_memory_nodes must not be empty when celery_memory_store is {{ celery_memory_store }}. Add hosts to the group postgresql.
  - holds: "{{ celery_memory_store != 'chroma_to_postgresql' or celery_memory_shards | length > 0 }}"
    otherwise: celery_memory_store is chroma_to_postgresql, but the group chroma has no hosts. If the move is complete, set it to postgresql.
  - holds: "{{ celery_rabbitmq_nodes | length > 0 }}"
    otherwise: celery_rabbitmq_nodes must not be empty. Add hosts to the group rabbitmq.
  - holds: "{{ celery_redis_nodes | length > 0 }}"
    otherwise: celery_redis_nodes must not be empty. Add hosts to the group redis.
  - holds: "{{ 0 <= celery_history_max_disk_percent | int(-1) <= 80 }}"
    otherwise: celery_history_max_disk_percent must be between 0 and 80, but is {{ celery_history_max_disk_percent }}.
  - holds: "{{ celery_history_max_disk_percent | int == 0 or not __celery_history or groups['postgresql'] | default([]) | length > 0 }}"
    otherwise: celery_history_max_disk_percent is {{ celery_history_max_disk_percent }}, but the group postgresql has no disk to measure. Set it to 0.

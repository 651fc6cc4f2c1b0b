---
# Tasks: where they go, what they may take
celery_queues:
  - {name: inference, routing_key: ai.inference, priority: 10}
  - {name: health, routing_key: system.health, priority: 8}
  - {name: processing, routing_key: data.proc, priority: 5}
  - {name: training, routing_key: ai.training, priority: 3}
celery_routes:
  ai.inference.*: inference
  ai.training.*: training
  data.processing.*: processing
  system.health.*: health
celery_partitions: 10
celery_partition_pattern: "ai.tasks.{partition}"
celery_partition_priority: 10
celery_partition_copies: 2
celery_include: []
celery_time_limit_seconds: "{{ platform_model_deadline_seconds | default(900) | int }}"
celery_retries: 5
celery_deliveries: 10
celery_longest_pause_seconds: 60
celery_results_memory_percent: 40
celery_results_tenant_memory_percent: 20

# Workers
celery_members: "{{ groups['agents'] }}"
celery_pools:
  - {name: inference, queues: [inference], concurrency: 2, concurrency_max: 8, follow_model_slots: true, cpu_weight: 800}
  - {name: partition, partitions: true, concurrency: 1, concurrency_max: 5, cpu_weight: 800}
  - {name: health, queues: [health], concurrency: 1, cpu_weight: 400}
  - {name: processing, queues: [processing], concurrency: 1, concurrency_max: 4, cpu_weight: 200}
  - {name: training, queues: [training], concurrency: 1, cpu_weight: 50}
celery_model_slots: 0
celery_model_slots_concurrency_maximum: 32
celery_log_level: INFO

# What they work with
celery_rabbitmq_nodes: "{{ groups['rabbitmq'] | map('extract', hostvars, 'platform_address') | map('regex_replace', '$', ':5671') | list }}"
celery_rabbitmq_user: celery
celery_rabbitmq_vhost: /
celery_dead_letters: "{{ __celery_dead_letters }}"
celery_rabbitmq_server_name: rabbitmq.service.consul
celery_redis_nodes: "{{ groups['redis'] | map('extract', hostvars, 'platform_address') | map('regex_replace', '$', ':6379') | list }}"
celery_redis_sentinels: "{{ __celery_redis_sentinels if __celery_redis_mode == 'sentinel' else [] }}"
celery_redis_master_name: "{{ hostvars[__celery_redis_host].redis_sentinel_master_name | default('redis') }}"
celery_redis_user: application
celery_inference_url: "{{ 'https://ollama.service.consul:11435' if groups['ollama'] | default([]) else 'http://127.0.0.1:11434' }}"
celery_inference_api_key: ""
celery_inference_ca_file: ""
celery_inference_max_tokens: 4096
celery_inference_model: ""
celery_embedding_model: ""
celery_models: []
celery_inference_timeout_seconds: "{{ celery_time_limit_seconds | int - 1 }}"
celery_inference_service_seconds: 0
celery_history_nodes: "{{ groups['postgresql'] | default([]) | map('extract', hostvars, 'platform_address') | map('regex_replace', '$', ':6432') | list }}"
celery_history_database: application
celery_history_user: history
celery_history_password: ""
celery_history_queue: history
celery_history_writers: 2
celery_history_retention_days: 0
celery_history_max_disk_percent: 0
celery_memory_store: chroma
celery_memory_password: ""
celery_memory_nodes: "{{ celery_history_nodes }}"
celery_memory_require_standby: "{{ __celery_has_spare_standby }}"
celery_memory_abandon: false
celery_memory_shards: "{{ __celery_memory.here }}"
celery_memory_leaving: "{{ __celery_memory.leaving }}"
celery_memory_rule: rendezvous
celery_tracing_urls: "{{ __celery_collectors if celery_tracing_password else [] }}"
celery_tracing_user: agents
celery_tracing_password: ""
celery_tls_enabled: true
celery_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
celery_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
celery_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
celery_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"
celery_wait_seconds: 60

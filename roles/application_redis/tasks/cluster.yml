---
# The first master is chosen once, among empty servers. After that, only the sentinels choose.
- name: Set up each application's master, replicas and sentinels
  sutazai.platform.redis_sentinel:
    nodes: "{{ __application_redis_nodes }}"
    sentinel_port: "{{ __application_redis_instance.sentinel_port }}"
    master_name: "{{ item }}"
    username: admin
    password: "{{ __application_redis_instance.admin_password }}"
    ca_file: "{{ application_redis_tls_ca_file }}"
    cert_file: "{{ application_redis_tls_cert_file }}"
    key_file: "{{ application_redis_tls_key_file }}"
    sentinel_user: admin
    sentinel_password: "{{ __application_redis_instance.admin_password }}"
    options:
      down-after-milliseconds: "{{ application_redis_down_after_seconds | int * 1000 }}"
      failover-timeout: "{{ application_redis_down_after_seconds | int * 2000 }}"
      parallel-syncs: 1
    timeout_seconds: "{{ application_redis_timeout_seconds }}"
  loop: "{{ __application_redis_names }}"
  run_once: true

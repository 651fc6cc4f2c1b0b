---
- name: Fail over to a replica where this host is the master
  sutazai.platform.redis_sentinel_failover:
    nodes: "{{ __application_redis_nodes }}"
    sentinel_port: "{{ __application_redis_instance.sentinel_port }}"
    master_name: "{{ item }}"
    username: admin
    password: "{{ __application_redis_instance.admin_password }}"
    ca_file: "{{ application_redis_tls_ca_file }}"
    cert_file: "{{ application_redis_tls_cert_file }}"
    key_file: "{{ application_redis_tls_key_file }}"
    node: "{{ inventory_hostname }}"
    timeout_seconds: "{{ application_redis_timeout_seconds }}"
  loop: "{{ __application_redis_stopping }}"
  when: application_redis_members | length > 1 # a single server has no replica

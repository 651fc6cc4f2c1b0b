---
- name: Read the host's memory size and inspect the Redis data directory
  sutazai.platform.redis_host_info:
    data_directory: "{{ __redis_data_directory }}"
    sentinel_directory: "{{ __redis_sentinel_directory }}"
    new_limit:
      maxmemory: "{{ redis_settings.maxmemory | default(redis_maxmemory_bytes | int or redis_memory_percent | int ~ '%') | string }}"
      configuration: "{{ __redis_configuration }}"
      username: "{{ redis_admin_user }}"
      credentials_file: "{{ __redis_credentials_file }}"
  register: __redis_host

- name: Validate the Redis hosts, users and existing data
  sutazai.platform.check_rules:
    role: redis
  any_errors_fatal: true # a replica must not get a limit that its master has rejected

---
# A changed file is only reported. tasks/restart.yml applies it, one host at a time.
- name: Start the Redis servers and sentinels
  sutazai.platform.clustered_service:
    name: "{{ item }}"
    restart_paths: "{{ __application_redis_restart_paths[item.partition('@')[0]] if '@' in item else [] }}"
  loop: "{{ __application_redis_server_units + __application_redis_sentinel_units + ['application-redis'] }}"
  vars:
    __application_redis_own: "{{ __application_redis_etc }}/{{ item.partition('@')[2] }}"
    __application_redis_restart_paths:
      application-redis:
        - /etc/systemd/system/application-redis@.service
        - "{{ __application_redis_own }}/redis.conf"
        - "{{ __application_redis_own }}/replication.conf"
        - "{{ __application_redis_own }}/users.acl"
      application-redis-sentinel:
        - /etc/systemd/system/application-redis-sentinel@.service
        - "{{ __application_redis_own }}/sentinel.conf"
        - "{{ __application_redis_own }}/sentinel-users.acl"
  register: __application_redis_service

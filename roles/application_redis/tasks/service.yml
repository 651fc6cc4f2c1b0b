---
# A changed file is only reported. tasks/restart.yml applies it, one host at a time.
- name: Start the Redis servers and sentinels
  sutazai.platform.clustered_service:
    units: >-
      {%- set units = [] -%}
      {%- for unit in __application_redis_server_units + __application_redis_sentinel_units -%}
      {%- set kind, name = unit.split('@') -%}
      {%- set paths = [__application_redis_etc ~ '/' ~ name] | product(__application_redis_read_at_start[kind]) | map('path_join') | list -%}
      {%- set _ = units.append({'name': unit, 'restart_paths': ['/etc/systemd/system/' ~ kind ~ '@.service'] + paths}) -%}
      {%- endfor -%}
      {{ units + [{'name': 'application-redis'}] }}
  register: __application_redis_service
  vars:
    __application_redis_read_at_start:
      application-redis: [redis.conf, replication.conf, users.acl]
      application-redis-sentinel: [sentinel.conf, sentinel-users.acl]

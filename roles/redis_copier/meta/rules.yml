---
rules:
  - holds: "{{ redis_copier_source is match('^[^ ]+:[0-9]+$') }}"
    otherwise: "redis_copier_source is '{{ redis_copier_source }}'. Set it to the old server's host:port, such as 10.0.0.5:6379."
  - holds: "{{ redis_copier_application != '' or redis_copier_nodes | length > 0 }}"
    otherwise: redis_copier_nodes is empty. Add hosts to the group redis, or list the cluster nodes as host:port.
  - holds: "{{ redis_copier_application != '' or redis_copier_password | length > 0 }}"
    otherwise: redis_copier_password is empty. Set it to the password of the cluster user {{ redis_copier_user }}.
  - holds: "{{ redis_copier_application != '' or redis_copier_clients | length > 0 or redis_copier_allow_unfenced | bool }}"
    otherwise: >-
      redis_copier_clients is empty, so the new Redis would accept writes that the copier then deletes. Name the users of the migrating services, or
      set redis_copier_allow_unfenced to true.
  - holds: "{{ redis_copier_application == '' or (__redis_copier_instance | length > 0 and __redis_copier_nodes | length > 0) }}"
    otherwise: >-
      redis_copier_application is '{{ redis_copier_application }}'. Set it to the name of an entry in applications that has a Redis, and add hosts to
      the group application_redis.
  - holds: >-
      {{ redis_copier_application == '' or redis_copier_databases.values() | select | list in [[], __redis_copier_default_prefixes] }}
    otherwise: >-
      redis_copier_databases has prefixes, but keys keep their names in an application's Redis. Use empty prefixes, such as {"0": ""}.
  - holds: "{{ redis_copier_leave | reject('match', 'database:[0-9]+$|(user|module|function):.') | length == 0 }}"
    otherwise: >-
      redis_copier_leave is {{ redis_copier_leave | to_json }}. Write each entry as database:<number>, user:<name>, module:<name> or function:<library>.
  - holds: "{{ redis_copier_databases | length > 0 }}"
    otherwise: redis_copier_databases is empty. Map at least one database number to a key prefix.
  - holds: "{{ redis_copier_databases.keys() | map('string') | reject('match', '^[0-9]+$') | length == 0 }}"
    otherwise: "redis_copier_databases has a key that is not a database number: {{ redis_copier_databases | to_json }}. Use only numbers as keys."
  - holds: "{{ redis_copier_application != '' or redis_copier_databases.values() | reject('match', '^[^{}]+$') | length == 0 }}"
    otherwise: >-
      redis_copier_databases has a prefix that is empty or contains braces: {{ redis_copier_databases | to_json }}.
      Give each database a prefix without braces.
  - holds: "{{ redis_copier_application != '' or redis_copier_databases.values() | unique | length == redis_copier_databases | length }}"
    otherwise: "redis_copier_databases has duplicate prefixes: {{ redis_copier_databases | to_json }}. Give each database a different prefix."
  - holds: "{{ redis_copier_large_bytes | float > 0 }}"
    otherwise: redis_copier_large_bytes must be greater than 0, but is {{ redis_copier_large_bytes }}.
  - holds: "{{ redis_copier_large_seconds | float > 0 }}"
    otherwise: redis_copier_large_seconds must be greater than 0, but is {{ redis_copier_large_seconds }}.

---
vars:
  __redis_user_names: >-
    {{ ['default', redis_admin_user, redis_replication_user] + ([redis_sentinel_user] if redis_mode == 'sentinel' else [])
       + (['metrics'] if redis_metrics_password else []) + (redis_users + __redis_agent_users) | map(attribute='name') | list }}
rules:
  - holds: "{{ inventory_hostname in redis_members }}"
    otherwise: "{{ inventory_hostname }} is not in redis_members ({{ redis_members | join(', ') }}). Add the host to the group redis."
  - holds: "{{ __redis_user_names | unique | length == __redis_user_names | length }}"
    otherwise: >-
      The Redis user names must be unique, but they are {{ __redis_user_names | join(', ') }}. The name 'default' is reserved. The name 'metrics' is also
      reserved if redis_metrics_password is set. Rename the duplicate in redis_users, redis_admin_user, redis_replication_user, redis_sentinel_user
      or agent_redis_user.
  - holds: "{{ __redis_user_names | reject('match', '^[A-Za-z0-9_.-]+$') | length == 0 }}"
    otherwise: >-
      Invalid Redis user name: {{ __redis_user_names | reject('match', '^[A-Za-z0-9_.-]+$') | join(', ') }}. Use only letters, digits, '_', '.' and
      '-' in redis_users and the other user names.
  - holds: "{{ redis_mode == 'cluster' or not __redis_host.cluster_node }}"
    needs: results
    otherwise: >-
      redis_mode is sentinel, but {{ inventory_hostname }} is a Redis Cluster node. The mode of an existing node cannot be changed. Set redis_mode back to
      cluster. To change the mode anyway, first copy the keys elsewhere. Then remove the node from the cluster with the group redis_removed, and move
      {{ __redis_data_directory }} to another location.
  - holds: "{{ redis_mode == 'sentinel' or not __redis_host.replication_node }}"
    needs: results
    otherwise: >-
      redis_mode is cluster, but {{ inventory_hostname }} runs Redis in Sentinel mode. The mode of an existing node cannot be changed. Set redis_mode back to
      sentinel. To change the mode anyway, first copy the keys elsewhere. Then stop redis-server and redis-sentinel, and move {{ __redis_data_directory }} and
      {{ __redis_sentinel_directory }} to another location.
  - holds: "{{ __redis_host.cluster_node or __redis_host.replication_node or __redis_host.data_files | length == 0 }}"
    needs: results
    otherwise: >-
      {{ inventory_hostname }} has Redis data that this role did not create ({{ __redis_host.data_files | join(', ') }}). Existing data is never
      overwritten. Move the files to another location, and import them after the deployment if you need them.
  - holds: "{{ redis_mode == 'cluster' or redis_members | length != 2 }}"
    otherwise: >-
      redis_members has 2 hosts ({{ redis_members | join(', ') }}), but Sentinel needs a majority for failover. Put at least 3 hosts in the group
      redis, or 1 for a trial.
  - holds: "{{ redis_mode == 'cluster' or redis_min_replicas_to_write | int < redis_members | length }}"
    otherwise: >-
      redis_min_replicas_to_write is {{ redis_min_replicas_to_write }}, but there are only {{ redis_members | length - 1 }} replicas, so Redis would
      reject every write. Remove the setting or lower it.
  - holds: "{{ redis_mode == 'cluster' or redis_sentinel_password | default('') | length >= 16 }}"
    otherwise: >-
      redis_sentinel_password is missing or shorter than 16 characters. Sentinel mode requires this password. Define it with the other Redis
      passwords.
  - holds: "{{ redis_accept_low_maxmemory | bool or not __redis_host.limit_problem }}"
    needs: results
    otherwise: >-
      {{ __redis_host.limit_problem }} Set {{ 'maxmemory in redis_settings' if 'maxmemory' in redis_settings else 'redis_maxmemory_bytes' }} to the
      current limit, or delete data. To lower the limit anyway, run again with -e redis_accept_low_maxmemory=true.
  - holds: "{{ redis_maxmemory_bytes | int == 0 or redis_maxmemory_bytes | int >= 1048576 }}"
    otherwise: redis_maxmemory_bytes must be 0 or at least 1048576, but is {{ redis_maxmemory_bytes }}. The unit is bytes, so 2 GiB is 2147483648.
  - holds: "{{ 0 <= redis_backup_max_disk_percent | int(-1) <= 80 }}"
    otherwise: redis_backup_max_disk_percent must be between 0 and 80, but is {{ redis_backup_max_disk_percent }}.

---
- name: Read the live Redis settings
  ansible.builtin.include_tasks: "{{ redis_mode }}/read.yml"

- name: Read the host's memory size to calculate the default maxmemory
  sutazai.platform.redis_host_info:
    data_directory: "{{ __redis_data_directory }}"
  register: __redis_host

- name: Export the Redis settings as role variables
  ansible.builtin.set_fact:
    redis_export: >-
      {{ __redis_export_settings
         | combine({'redis_maxmemory_bytes': redis_maxmemory_bytes} if __redis_own.config | default({})
                   and __redis_own.config.maxmemory | int == __redis_memory_limit_bytes | int else {})
         | combine({'redis_replicas_per_master': __redis_live.replicas | length // ([__redis_live.masters | length, 1] | max)}
                   if redis_mode == 'cluster' else
                   {'redis_node_timeout_milliseconds': __redis_live.options['down-after-milliseconds'] | default(0) | int,
                    'redis_sentinel_failover_timeout_milliseconds': __redis_live.options['failover-timeout'] | default(0) | int})
         | combine({'redis_mode': __redis_live.mode | default('cluster'),
                    'redis_members': __redis_live.members | dict2items | selectattr('value.reachable') | map(attribute='key') | list,
                    'redis_users': __redis_export_users}) }}
  vars:
    __redis_own: "{{ __redis_live.members[inventory_hostname] }}"
    __redis_export_settings: >-
      {%- set found = {} -%}
      {%- for name, setting in __redis_exported_here.items() if setting in __redis_own.config | default({}) -%}
      {%- set raw = __redis_own.config[setting] -%}
      {%- set _ = found.update({'redis_' ~ name: raw | int if raw is match('^[0-9]+$') else (raw == 'yes' if raw in ['yes', 'no'] else raw)}) -%}
      {%- endfor -%}
      {{ found }}
    # Passwords can't be read back, only their hashes: users come without.
    __redis_export_users: >-
      {%- set users = [] -%}
      {%- for line in __redis_own.users | default([]) -%}
      {%- set words = line.split() -%}
      {%- if words[1] not in ['default', redis_admin_user, redis_replication_user] + ([redis_sentinel_user] if redis_mode == 'sentinel' else [])
                             + (['metrics'] if redis_metrics_password else []) + __redis_agent_users | map(attribute='name') | list -%}
      {%- set _ = users.append({
            'name': words[1],
            'enabled': 'on' in words[2:],
            'keys': words[2:] | select('match', '^[~%]') | map('regex_replace', '^~', '') | list,
            'channels': words[2:] | select('match', '^&') | map('regex_replace', '^&', '') | list,
            'commands': words[2:] | select('match', '^[+-]') | list}) -%}
      {%- endif -%}
      {%- endfor -%}
      {{ users }}

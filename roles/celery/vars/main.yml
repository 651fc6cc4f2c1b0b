---
__celery_user: celery
__celery_home: /var/lib/celery
__celery_configuration: /etc/sutazai/celery
__celery_runtime: /opt/sutazai-runtime/current
__celery_settings_file: "{{ __celery_configuration }}/settings.env"
__celery_unit: /etc/systemd/system/celery-worker@.service
__celery_ping: /usr/local/lib/sutazai/celery-ping
# What the runtime package adds between the soft and the hard limit of a task, and some time to say good-bye.
__celery_stop_seconds: "{{ celery_time_limit_seconds | int + 15 + 30 }}"
__celery_broker_host: "{{ (groups['rabbitmq'] | default([]) + [inventory_hostname]) | first }}"
__celery_dead_letters: "{{ hostvars[__celery_broker_host].rabbitmq_dead_letters | default('dead-letters') }}"
__celery_consumer_timeout_seconds: >-
  {{ hostvars[__celery_broker_host].rabbitmq_consumer_timeout_seconds | default([1800, 6 * platform_model_deadline_seconds | default(900) | int] | max) }}
__celery_held_seconds: "{{ [__celery_consumer_timeout_seconds | int - 100, celery_time_limit_seconds | int] | max }}"

__celery_plan_settings:
  queues: "{{ celery_queues }}"
  routes: "{{ celery_routes }}"
  pools: "{{ celery_pools }}"
  partitions: "{{ celery_partitions }}"
  partition_pattern: "{{ celery_partition_pattern }}"
  partition_priority: "{{ celery_partition_priority }}"
  partition_copies: "{{ celery_partition_copies }}"
  members: "{{ celery_members }}"
  include: "{{ celery_include }}"
  model_slots:
    total: "{{ celery_model_slots }}"
    maximum: "{{ celery_model_slots_concurrency_maximum }}"
    models: "{{ __celery_models }}"
    responses: "{{ __celery_slot_responses[: __celery_slot_urls | length] }}"
    by_url: "{{ dict(__celery_all_slot_urls | zip(__celery_slot_responses)) }}"
    deployed: >-
      {%- set found = {} -%}
      {%- for file in __celery_deployed.results | default([]) if file.content is defined -%}
      {%- set _ = found.update({file.item: file.content | b64decode | regex_search('(?<=CELERY_CONCURRENCY=)[0-9]+')}) -%}
      {%- endfor -%}
      {{ found }}
__celery_slot_responses: "{{ __celery_slots.results | default([]) | map(attribute='content', default='') | list }}"
__celery_models: "{{ query('sutazai.platform.models') }}"
__celery_model_pools: "{{ __celery_models | selectattr('has_pool') | map(attribute='slug') | map('regex_replace', '^', 'model-') | list }}"
__celery_all_slot_urls: "{{ (__celery_slot_urls + __celery_models | selectattr('kind', 'eq', 'chat') | map(attribute='slot_urls') | flatten) | unique }}"
# The models that differ from the default server, in the format of SUTAZAI_INFERENCE_MODELS.
__celery_model_settings: >-
  {%- set found = [] -%}
  {%- for model in __celery_models if model.server or model.addresses or model.fallback -%}
  {%- set server = dict((model.server or {}).items() | rejectattr(0, 'eq', 'api_key')) -%}
  {%- if model.server.api_key is defined -%}
  {%- set _ = server.update(api_key_file=__celery_keys ~ '/' ~ model.slug) -%}
  {%- endif -%}
  {%- if server.url | default('') is match('https:') and 'ca_file' not in server -%}
  {%- set _ = server.update(ca_file=celery_tls_ca_file, cert_file=celery_tls_cert_file, key_file=celery_tls_key_file, prefix_routing=model.group != '') -%}
  {%- endif -%}
  {%- set _ = found.append({'name': model.name, 'server': server or none, 'addresses': model.addresses, 'fallback': model.fallback}) -%}
  {%- endfor -%}
  {{ found }}
__celery_keys: "{{ __celery_configuration }}/model-keys"
__celery_key_files: >-
  {%- set files = [] -%}
  {%- for model in __celery_models if model.server.api_key is defined -%}
  {%- set _ = files.append({'path': __celery_keys ~ '/' ~ model.slug, 'content': model.server.api_key, 'owner': __celery_user, 'mode': '0600'}) -%}
  {%- endfor -%}
  {{ [{'path': __celery_keys, 'state': 'directory', 'group': __celery_user, 'mode': '0750'}] + files if files
     else [{'path': __celery_keys, 'state': 'absent'}] }}
__celery_chat_models: "{{ __celery_models | selectattr('kind', 'eq', 'chat') | map(attribute='name') | list }}"
__celery_bad_fallbacks: >-
  {%- set names = [] -%}
  {%- for model in __celery_models if model.fallback
        and (model.kind != 'chat' or model.fallback == model.name or model.fallback not in __celery_chat_models + [celery_inference_model]) -%}
  {%- set _ = names.append(model.name) -%}
  {%- endfor -%}
  {{ names }}
__celery_following_pools: "{{ celery_pools | selectattr('follow_model_slots', 'defined') | selectattr('follow_model_slots') | map(attribute='name') | list }}"
# Each model host's proxy. This list is the same on all hosts, so preflight builds it once.
__celery_proxies: >-
  {%- set found = [] -%}
  {%- for group, service, default_port in [('ollama', 'ollama', 11435), ('llama_server', 'llama-server', 11437)] -%}
  {%- for its in groups[group] | default([]) | map('extract', hostvars) -%}
  {%- set address, port = its[group ~ '_address'] | default(its.platform_address), its[group ~ '_port'] | default(default_port) | int -%}
  {%- set _ = found.append({'server': [its[group ~ '_service'] | default(service) ~ '.service.consul', port],
                            'url': 'https://' ~ ('[' ~ address ~ ']' if ':' in address else address) ~ ':' ~ port ~ '/guard/slots'}) -%}
  {%- endfor -%}
  {%- endfor -%}
  {{ found }}
__celery_slot_urls: >-
  {{ __celery_proxies | selectattr('server', 'eq', [celery_inference_url | urlsplit('hostname'), celery_inference_url | urlsplit('port')])
     | map(attribute='url') | list if celery_inference_backend != 'echo' and celery_model_slots | int == 0 and __celery_following_pools else [] }}
__celery_workers: "{{ __celery_plan_settings | sutazai.platform.celery_plan(inventory_hostname) + __celery_writer }}"
__celery_names: "{{ __celery_workers | map(attribute='name') | list }}"

# Answered tasks go to PostgreSQL, where there is one and a password for it.
__celery_history: "{{ celery_history_password | length > 0 and celery_history_nodes | length > 0 }}"
__celery_writer: >-
  {{ [{'name': 'history', 'queues': [celery_history_queue], 'concurrency': 1, 'cpu_weight': 100, 'memory_max_bytes': 0, 'memory_per_child_bytes': 0,
       'together': false, 'tasks_least': 1, 'tasks_most': 1, 'writes_history': true}]
     if __celery_history and inventory_hostname in celery_members[:celery_history_writers | int] else [] }}

__celery_collectors: >-
  {{ groups['tracing'] | default([]) | map('extract', hostvars, 'platform_address') | map('regex_replace', '^(.*)$', 'https://\1:4318') | list }}
# In the order of the inventory, which counts for the rule modulo.
__celery_memory: >-
  {%- set found = {'here': {}, 'leaving': {}} -%}
  {%- for host in groups['chroma'] | default([]) -%}
  {%- set _ = found.here.update({host: 'https://' ~ hostvars[host].platform_address ~ ':8020'}) -%}
  {%- endfor -%}
  {%- for host in groups['chroma_removed'] | default([]) if host not in found.here -%}
  {%- set _ = found.leaving.update({host: 'https://' ~ hostvars[host].platform_address ~ ':8020'}) -%}
  {%- endfor -%}
  {{ found }}
__celery_memory_chroma: "{{ celery_memory_store != 'postgresql' and celery_memory_shards | length > 0 }}"
__celery_memory_database: "{{ celery_memory_store != 'chroma' }}"
__celery_memory_password_file: "{{ __celery_configuration }}/memory.password"
__celery_memory_admin: ["{{ __celery_runtime }}/bin/python", -m, sutazai_runtime.memory.admin]
__celery_memory_unit: /etc/systemd/system/sutazai-memory-maintenance
__celery_memory_files:
  - {path: "{{ __celery_memory_password_file }}", content: "{{ celery_memory_password }}", owner: "{{ __celery_user }}", mode: "0600"}
  - {path: "{{ __celery_memory_unit }}.service", content: "{{ lookup('sutazai.platform.template', 'memory-maintenance.service.j2') }}"}
  - {path: "{{ __celery_memory_unit }}.timer", content: "{{ lookup('sutazai.platform.template', 'memory-maintenance.timer.j2') }}"}
# With fewer hosts, the loss of one host would block writes to the memory.
__celery_has_spare_standby: >-
  {{ groups['postgresql'] | default([]) | length >= 3
     and hostvars[groups['postgresql'][0]].patroni_synchronous_mode | default('on') not in ['off', false] }}
# What this host's workers used before this run, from the file that memory.yml reads.
__celery_former_text: "{{ __celery_former_settings.content | default('') | b64decode }}"
__celery_former_shards: >-
  {{ __celery_former_text | regex_findall("(?m)^SUTAZAI_MEMORY_SHARDS='(.*)'$") | map('from_json') | map('list') | flatten }}
__celery_former_store: >-
  {{ (__celery_former_text | regex_findall('(?m)^SUTAZAI_MEMORY_STORE=(.*)$') + ['chroma' if __celery_former_shards else 'none']) | first }}
__celery_hides_memory: >-
  {{ [__celery_former_store, celery_memory_store]
     in [['chroma', 'postgresql'], ['postgresql', 'chroma'], ['postgresql', 'chroma_to_postgresql'], ['chroma_to_postgresql', 'chroma']] }}
__celery_forgotten_shards: >-
  {{ __celery_former_shards | difference(celery_memory_shards | list) | difference(celery_memory_leaving | list) if __celery_memory_chroma else [] }}
__celery_tracing_file: "{{ __celery_configuration }}/tracing.password"

# The broker's password is read whenever a worker connects.
__celery_restart_paths:
  - "{{ __celery_runtime }}"
  - "{{ __celery_settings_file }}"
  - "{{ __celery_configuration }}/redis.password"
  - "{{ __celery_tracing_file }}"
  - "{{ __celery_unit }}"

__celery_broker_password:
  path: "{{ __celery_configuration }}/rabbitmq.password"
  content: "{{ celery_rabbitmq_password }}"
  owner: "{{ __celery_user }}"
  mode: "0600"
__celery_tracing_login:
  - {path: "{{ __celery_tracing_file }}", content: "{{ celery_tracing_password }}", owner: "{{ __celery_user }}", mode: "0600"}
# Read whenever the writer connects.
__celery_history_login:
  - path: "{{ __celery_configuration }}/history.password"
    content: "{{ celery_history_password }}"
    owner: "{{ __celery_user }}"
    mode: "0600"
__celery_files:
  - {path: "{{ __celery_configuration }}", state: directory, group: "{{ __celery_user }}", mode: "0750"}
  - path: "{{ __celery_settings_file }}"
    content: "{{ lookup('sutazai.platform.template', 'settings.env.j2') }}"
    group: "{{ __celery_user }}"
    mode: "0640"
  - "{{ __celery_broker_password }}"
  # The role exporter reports when the size budget deletes rows before the retention period is over.
  - {path: /etc/sutazai/metrics.d, state: directory, mode: "0755"}
  - path: /etc/sutazai/metrics.d/history-budget.json
    content: "{{ {'kind': 'history_budget', 'group': 'agents', 'unit': 'celery-worker@history.service'} | to_json }}"
    state: "{{ 'file' if __celery_writer and celery_history_retention_days | int and celery_history_max_disk_percent | int else 'absent' }}"
  - {path: "{{ __celery_configuration }}/inference.key", content: "{{ celery_inference_api_key }}", owner: "{{ __celery_user }}", mode: "0600"}
  - {path: "{{ __celery_configuration }}/redis.password", content: "{{ celery_redis_password }}", owner: "{{ __celery_user }}", mode: "0600"}
  - path: "{{ __celery_unit }}"
    content: "{{ lookup('sutazai.platform.template', 'celery-worker@.service.j2') }}"
  - {path: /usr/local/lib/sutazai, state: directory, mode: "0755"}
  - path: "{{ __celery_ping }}"
    content: "#!{{ __celery_runtime }}/bin/python\n{{ lookup('ansible.builtin.file', 'celery-ping') }}"
    mode: "0755"
  - path: /usr/local/sbin/sutazai-usage
    content: "{{ lookup('sutazai.platform.template', 'sutazai-usage.j2') }}"
    mode: "0755"
__celery_history_max_bytes: >-
  {{ ((__celery_database_disks | default({})).results | default([]) | map(attribute='stdout', default='') | map('int') | select | min | default(0))
     * celery_history_max_disk_percent | int // 100 }}
__celery_drop_ins: >-
  {%- set files = [] -%}
  {%- for worker in __celery_workers -%}
  {%- set directory = '/etc/systemd/system/celery-worker@' ~ worker.name ~ '.service.d' -%}
  {%- set _ = files.append({'path': directory, 'state': 'directory', 'mode': '0755'}) -%}
  {%- set _ = files.append({'path': directory ~ '/pool.conf',
                            'content': lookup('sutazai.platform.template', 'pool.conf.j2', template_vars={'worker': worker})}) -%}
  {%- endfor -%}
  {{ files }}
__celery_unwanted: >-
  {{ __celery_found.files | map(attribute='path') | map('basename') | map('regex_replace', '\.d$', '')
     | difference(__celery_names | map('regex_replace', '^(.*)$', 'celery-worker@\1.service')) | sort }}
__celery_unwanted_files: >-
  {%- set files = [] -%}
  {%- for unit in __celery_unwanted -%}
  {%- set _ = files.append({'path': __celery_unit | dirname ~ '/' ~ unit ~ '.d', 'state': 'absent'}) -%}
  {%- endfor -%}
  {{ files }}

# Read from the Redis hosts' inventory variables, because redis_mode may be set for their group only.
__celery_redis_host: "{{ groups['redis'] | default([]) | first | default('') }}"
__celery_redis_mode: "{{ hostvars[__celery_redis_host].redis_mode | default('cluster') }}"
__celery_redis_sentinels: >-
  {{ groups['redis'] | map('extract', hostvars, 'platform_address')
     | map('regex_replace', '$', ':' ~ hostvars[__celery_redis_host].redis_sentinel_port | default(26379)) | list }}

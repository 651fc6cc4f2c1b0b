---
__application_proxy_script_file: /etc/sutazai/guard/applications.lua
__application_proxy_script: "{{ lookup('ansible.builtin.file', 'applications.lua') }}\n"
# PostgreSQL has its own proxy, in the role application_postgresql.
__application_proxy_stores: "{{ __application_proxy_plan | map(attribute='stores') | map('list') | flatten | unique | reject('eq', 'postgresql') | list }}"
__application_proxy_backends: >-
  {{ __application_proxy_plan | selectattr('stores.redis', 'defined') | map(attribute='name') | map('regex_replace', '^', 'redis-') | list
     + __application_proxy_stores | reject('eq', 'redis') | list + (['qdrant_grpc'] if 'qdrant' in __application_proxy_stores else [])
     + (['agents'] if __application_proxy_uses_agents else []) }}
__application_proxy_agents_have_models: >-
  {%- set manager = hostvars[groups['swarm_managers'][0]] if groups['swarm_managers'] | default([]) else {} -%}
  {%- set served = query('sutazai.platform.models') | selectattr('group', 'eq', 'ollama') | list -%}
  {%- set offered = manager.agent_models | default(served) | map(attribute='name') | intersect(served | map(attribute='name')) -%}
  {%- set installed = groups['ollama'] | default([]) | map('extract', hostvars, 'ollama_models') | select('defined') | flatten
                      | map(attribute='name') | list -%}
  {{ application_proxy_servers.fabio | default([]) | length > 0 and manager.agent_execution | default('queue') == 'queue'
     and 'urlprefix-/v1' in manager.agent_tags | default(['urlprefix-/v1']) and offered | length > 0 and installed | difference(offered) | length == 0 }}
__application_proxy_uses_agents: "{{ 'ollama' in __application_proxy_stores and not application_proxy_ollama_direct | bool }}"
# An application's tenant is this number plus its slot.
__application_proxy_first_tenant: 2147480000
__application_proxy_identity_key: "{{ query('sutazai.platform.identity_keys') | first }}"
__application_proxy_fingerprint: "{{ __application_proxy_identity_key | sutazai.platform.key_fingerprint }}"
__application_proxy_listeners: "{{ lookup('sutazai.platform.template', 'stores.cfg.j2') }}"
# Identifies the configuration that the running process has loaded. It also makes a change of the script reload the proxy.
__application_proxy_digest: "{{ (__application_proxy_listeners ~ __application_proxy_script) | hash('sha256') }}"
__application_proxy_settings: |
  {{ __application_proxy_listeners }}
  frontend status
      mode http
      bind 127.0.0.1:{{ application_proxy_status_port | int }}
  {% if __application_proxy_uses_agents %}
      http-request return status 200 content-type text/plain string {{ __application_proxy_fingerprint }} if { path /identity }
  {% endif %}
      http-request set-var(txn.configuration) str({{ __application_proxy_digest }})
      http-request set-var(txn.backends) str(:{{ __application_proxy_backends | join(':') }})
      http-request use-service lua.status
__application_proxy_problems: >-
  {%- set found = [] -%}
  {%- for store in __application_proxy_stores if not application_proxy_servers.get(store) -%}
  {%- set _ = found.append('An application uses ' ~ store ~ ', but the group ' ~ ('application_redis' if store == 'redis' else store)
                           ~ ' has no hosts. Add hosts to the group, or set the service to none in the stores of the application.') -%}
  {%- endfor -%}
  {%- if 'qdrant' in __application_proxy_stores and not application_proxy_qdrant_password -%}
  {%- set _ = found.append('An application uses qdrant, but application_proxy_qdrant_password is empty. Set qdrant_password.') -%}
  {%- endif -%}
  {%- for application in __application_proxy_plan if 'neo4j' in application.stores and application_proxy_neo4j_password
      and [application.stores.neo4j.client_user, application.stores.neo4j.client_password] != ['neo4j', application_proxy_neo4j_password | string] -%}
  {%- set _ = found.append('NEO4J_AUTH of the application ' ~ application.name ~ ' is not the login of the shared Neo4j. Give the Neo4j service'
                           ~ ' and its clients the user neo4j and the value of neo4j_password, or set the service to none in stores.') -%}
  {%- endfor -%}
  {{ found }}
# By default, RabbitMQ 4 discards a quorum queue's message after 20 redeliveries. The classic queues that clients expect never do.
__application_proxy_rabbitmq_policy: {name: sutazai-application-queues, apply_to: queues, priority: -10, definition: {delivery-limit: 2000000000}}
__application_proxy_rabbitmq_objects: >-
  {%- set found = {'vhosts': [], 'users': [], 'policies': []} -%}
  {%- for application in __application_proxy_plan -%}
  {%- if 'rabbitmq' in application.stores -%}
  {%- set store = application.stores.rabbitmq -%}
  {%- set _ = found.vhosts.append({'name': store.vhost, 'observers': application_proxy_rabbitmq_observers,
                                   'default_queue_type': application_proxy_rabbitmq_queue_types.get(application.name, 'quorum')}) -%}
  {%- set _ = found.users.append({'name': store.user, 'password': store.password, 'permissions': [{'vhost': store.vhost}]}) -%}
  {%- set _ = found.policies.append(__application_proxy_rabbitmq_policy | combine({'vhost': store.vhost})) -%}
  {%- elif application.state == 'absent' and application.delete_data -%}
  {%- set _ = found.vhosts.append({'name': 'app-' ~ application.name, 'state': 'absent'}) -%}
  {%- set _ = found.users.append({'name': 'app-' ~ application.name, 'state': 'absent'}) -%}
  {%- endif -%}
  {%- endfor -%}
  {{ found }}

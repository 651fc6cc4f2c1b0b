---
application_proxy_applications: "{{ query('sutazai.platform.applications', 'stores') }}"
application_proxy_servers: >-
  {%- set found = {} -%}
  {%- for store in ['redis', 'rabbitmq', 'ollama', 'neo4j', 'qdrant', 'fabio'] -%}
  {%- set _ = found.update({store: []}) -%}
  {%- for host in groups.get('application_redis' if store == 'redis' else store, []) -%}
  {%- set _ = found[store].append({'name': host, 'address': hostvars[host].platform_address}) -%}
  {%- endfor -%}
  {%- endfor -%}
  {{ found }}
application_proxy_rabbitmq_port: >-
  {{ groups['rabbitmq'] | default([]) | map('extract', hostvars, 'rabbitmq_port') | select('defined') | first | default(5671) }}
application_proxy_ollama_port: >-
  {{ groups['ollama'] | default([]) | map('extract', hostvars, 'ollama_port') | select('defined') | first | default(11435) }}
application_proxy_ollama_direct: "{{ not __application_proxy_agents_have_models }}"
application_proxy_fabio_port: "{{ groups['fabio'] | default([]) | map('extract', hostvars, 'fabio_port') | select('defined') | first | default(9999) }}"
application_proxy_fabio_tls: >-
  {{ groups['fabio'] | default([]) | map('extract', hostvars, 'fabio_tls_enabled') | select('defined') | first | default(true) | bool }}
application_proxy_neo4j_port: "{{ groups['neo4j'] | default([]) | map('extract', hostvars, 'neo4j_port') | select('defined') | first | default(7687) }}"
application_proxy_neo4j_https_port: >-
  {{ groups['neo4j'] | default([]) | map('extract', hostvars, 'neo4j_https_port') | select('defined') | first | default(7473) }}
application_proxy_neo4j_password: >-
  {{ groups['neo4j'] | default([]) | map('extract', hostvars, 'neo4j_password') | select('defined') | first | default('') }}
application_proxy_qdrant_port: >-
  {{ groups['qdrant'] | default([]) | map('extract', hostvars, 'qdrant_port') | select('defined') | first | default(6333) }}
application_proxy_qdrant_grpc_port: >-
  {{ groups['qdrant'] | default([]) | map('extract', hostvars, 'qdrant_grpc_port') | select('defined') | first | default(6334) }}
application_proxy_qdrant_password: >-
  {{ groups['qdrant'] | default([]) | map('extract', hostvars, 'qdrant_password') | select('defined') | first | default('') }}
application_proxy_connections_maximum: 20000
application_proxy_status_port: 8409
application_proxy_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
application_proxy_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
application_proxy_wait_seconds: 60
application_proxy_rabbitmq_urls: >-
  {{ groups['rabbitmq'] | default([]) | map('extract', hostvars, 'platform_address')
     | map('regex_replace', '^(.+)$', 'https://\1:' ~ hostvars[inventory_hostname].rabbitmq_management_port | default(15671)) | list }}
application_proxy_rabbitmq_admin_user: "{{ hostvars[inventory_hostname].rabbitmq_admin_user | default('admin') }}"
application_proxy_rabbitmq_admin_password: "{{ hostvars[inventory_hostname].rabbitmq_admin_password | default('') }}"
application_proxy_rabbitmq_observers: >-
  {{ [groups['swarm_managers'] | default([]) | map('extract', hostvars, 'autoscaler_rabbitmq_user') | select('defined') | first | default('autoscaler')] }}
application_proxy_rabbitmq_queue_types: {}

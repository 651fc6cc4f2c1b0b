---
# Writes what the tests need to know of an inventory, with every template resolved, into a file that only the tests can read.
- name: Resolve the inventory
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Write the hosts' variables
      ansible.builtin.copy:
        content: "{{ __inventory | to_json }}"
        dest: "{{ lookup('env', 'E2E_VARIABLES') }}"
        mode: "0600"
      no_log: true
      vars:
        __names: >-
          {{ ['ansible_host', 'ansible_user', 'ansible_ssh_private_key_file', 'ansible_private_key_file', 'ansible_ssh_common_args',
              'inventory_hostname', 'group_names', 'gateway_engine', 'envoy_sidecars', 'haproxy_client_requests_per_second', 'platform_vip',
              'flower_password', 'flower_rabbitmq_password', 'flower_user', 'registry_password', 'registry_images', 'prometheus_password',
              'otel_collector_password', 'neo4j_password', 'redis_mode', 'celery_memory_store']
             + (['gateway_api_key'] if groups.gateways is defined and 'consumers' in hostvars[groups.gateways[0]].gateway_routes else [])
             + (hostvars[groups['all'][0]] | select('match', '^(platform|consul|pki|rabbitmq|redis|patroni|pgbouncer|pgbackrest|artifact)_') | list) }}
        __inventory: >-
          {%- set hosts = {} -%}
          {%- for host in groups['all'] -%}
          {%- set values = {'has_applications': 'applications' in hostvars[host] | list} -%}
          {%- for name in __names if hostvars[host][name] is defined -%}
          {%- set _ = values.update({name: hostvars[host][name]}) -%}
          {%- endfor -%}
          {%- set _ = hosts.update({host: values}) -%}
          {%- endfor -%}
          {{ {'hosts': hosts, 'groups': groups} }}

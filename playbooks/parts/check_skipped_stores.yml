---
# Stops the run if a store with a member that is down lacks a login or a queue that the clients would get. See docs/operate/changes.md#while-a-host-is-down.
# Import it before check_keys.yml, which records the inventory as applied. Only a run's first import has an effect.
- name: Find the hosts that are down
  ansible.builtin.import_playbook: find_down_hosts.yml

- name: Compare the skipped stores with the clients' settings
  hosts: >-
    {{ 'all' | sutazai.platform.existing_groups(groups)
       if 'platform_down' in groups and not (hostvars | default({})).values() | selectattr('__skipped_stores', 'defined') | list else [] }}
  become: true
  gather_facts: false
  any_errors_fatal: true
  run_once: true # noqa: run-once[play] one result for all hosts
  tags: [always]
  vars:
    __incomplete: "{{ groups['platform_down'] | map('extract', hostvars, 'group_names') | flatten }}"
    __stores: >-
      {{ ['rabbitmq', 'redis', 'postgresql', 'qdrant'] | select('in', groups)
         | select('in', __incomplete + (['postgresql'] if 'backup' in __incomplete else [])) }}
  tasks:
    - name: Read the users and queues of the skipped stores
      ansible.builtin.command:
        argv: "{{ ['timeout', '60'] + __commands[item.0] }}"
        chdir: /
      vars:
        __its: "{{ hostvars[item.1] }}"
        __commands:
          rabbitmq: [rabbitmqctl, --quiet, export_definitions, "-"]
          redis: [cat, /etc/redis/users.acl]
          qdrant: [cat, /etc/sutazai/qdrant/qdrant.yaml]
          postgresql:
            - runuser
            - --user=postgres
            - --
            - psql
            - -XAtw
            - --dbname=postgres
            - --port={{ __its.patroni_postgresql_port | default(__its.platform_postgresql_port) | default(5432) }}
            - --username={{ __its.patroni_superuser | default(__its.platform_postgresql_superuser) | default('postgres') }}
            - --command=SELECT json_object_agg(rolname, rolpassword) FROM pg_authid WHERE rolcanlogin
      delegate_to: "{{ item.1 }}"
      loop: >-
        {%- set members = [] -%}
        {%- for store in __stores -%}
        {%- set _ = members.extend([store] | product(groups[store] | reject('in', groups['platform_down']))) -%}
        {%- endfor -%}
        {{ members }}
      register: __skipped_stores
      check_mode: false
      changed_when: false # it only reads
      failed_when: __skipped_stores.rc is undefined # one member of each store suffices
      no_log: true

    - name: Fail if the clients would get a login or a queue that a skipped store lacks
      ansible.builtin.assert:
        that: __problems | length == 0
        quiet: true
        fail_msg: >-
          Nothing was changed. While {{ groups['platform_down'] | join(', ') }} is down, no playbook changes the stores that lack a member.
          {{ __problems | join(' ') }} Undo such changes in the inventory until the host is back, or replace the host.
          To change only API keys or routes, run sutazai.platform.gateway.
      vars:
        __problems: >-
          {{ __skipped_stores.results | default([])
             | sutazai.platform.skipped_store_problems(__stores, groups, hostvars, query('sutazai.platform.models')) }}

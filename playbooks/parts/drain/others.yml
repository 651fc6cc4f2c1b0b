---
# Fails if a cluster is unhealthy without the host replace_host. Imported by replace_host.yml and drain_host.yml.
- name: Check that Consul stays available while the replaced host is down
  hosts: "{{ (groups['consul_servers'] | default([])) | difference([replace_host | default('')]) }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Verify the other Consul servers
      ansible.builtin.include_role:
        name: sutazai.platform.consul
        tasks_from: verify
      vars:
        consul_servers: "{{ groups['consul_servers'] | difference([replace_host]) }}"
        consul_removed_servers: ["{{ replace_host }}"]

- name: Check that RabbitMQ stays available while the replaced host is down
  hosts: "{{ (groups['rabbitmq'] | default([])) | difference([replace_host | default('')]) }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Verify the other RabbitMQ nodes
      ansible.builtin.include_role:
        name: sutazai.platform.rabbitmq
        tasks_from: verify
      vars:
        rabbitmq_members: "{{ groups['rabbitmq'] | difference([replace_host]) }}"
        rabbitmq_removed_members: ["{{ replace_host }}"]
      when: replace_host in groups['rabbitmq']

- name: Check that Redis stays available while the replaced host is down
  hosts: "{{ (groups['redis'] | default([])) | difference([replace_host | default('')]) }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Verify the other Redis nodes
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: spare
      vars:
        redis_spared_member: "{{ replace_host }}"
      when: replace_host in groups['redis']

- name: Check that PostgreSQL stays available while the replaced host is down
  hosts: "{{ (groups['postgresql'] | default([])) | difference([replace_host | default('')]) }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Verify the other Patroni members
      ansible.builtin.include_role:
        name: sutazai.platform.patroni
        tasks_from: verify
      vars:
        patroni_members: "{{ groups['postgresql'] | difference([replace_host]) }}"
        patroni_removed_members: ["{{ replace_host }}"]
      when: replace_host in groups['postgresql']

- name: Check that the applications' Redis stays available while the replaced host is down
  hosts: "{{ (groups['application_redis'] | default([]) | reject('eq', replace_host | default('')) | list)[:1] }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Verify the applications' Redis on the other hosts
      ansible.builtin.include_role:
        name: sutazai.platform.application_redis
        tasks_from: spare
      vars:
        application_redis_spared_member: "{{ replace_host }}"
      when: replace_host in groups['application_redis'] and applications | default([], true) | length > 0

- name: Check that the Swarm stays available while the replaced host is down
  hosts: "{{ (groups['swarm_managers'] | default([]) | reject('eq', replace_host | default('')) | list)[:1] }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Verify the other Swarm nodes
      when: replace_host in groups['swarm_managers'] + groups['agents'] | default([])
      block:
        - name: Query the Swarm's nodes
          sutazai.platform.swarm_info:
            members: >-
              {%- set members = [] -%}
              {%- for host in (groups['swarm_managers'] + __needed_workers | default([])) | unique if host != replace_host -%}
              {%- set role = 'manager' if host in groups['swarm_managers'] else 'worker' -%}
              {%- set _ = members.append({'hostname': host.split('.')[0], 'address': hostvars[host].platform_address, 'role': role}) -%}
              {%- endfor -%}
              {{ members }}
            wait_seconds: 60
          register: __replace_managers
        - name: Fail if another Swarm node is unhealthy
          ansible.builtin.assert:
            that: __replace_managers.healthy
            quiet: true
            fail_msg: "{{ __replace_managers.problems | join(' ') }} If several hosts are lost, run sutazai.platform.recover. Nothing was changed."

---
- name: Select the Redis shard to write to
  ansible.builtin.set_fact:
    __failover_slots: "{{ __failover_info.layout[__failover_master].slots }}"
  run_once: true
  when: failover_test.component == 'redis'

- name: Create a Consul token that can write only the test keys
  sutazai.platform.consul_cluster:
    report_problems: true
    url: http://127.0.0.1:8500
    token: "{{ failover_consul_management_token }}"
    policies:
      - name: failover-probe
        description: What failover tests write
        rules: 'key_prefix "sutazai/failover/" { policy = "write" }'
    tokens:
      - name: failover-probe
        description: The probe of failover tests
        policies: [failover-probe]
  delegate_to: "{{ __failover_members[0] }}"
  run_once: true
  register: __failover_token
  no_log: true
  when: failover_test.component == 'consul'

# Apart from the task before, whose secrets must not be logged.
- name: Fail if the Consul token could not be created
  ansible.builtin.assert:
    that: __failover_token.healthy
    quiet: true
    fail_msg: "{{ __failover_token.problems | default([]) | join('\n') }}"
  run_once: true
  when: failover_test.component == 'consul'

- name: Start the failover probe on the test client
  sutazai.platform.failover_probe:
    component: "{{ failover_test.component }}"
    run: "{{ __failover_run }}"
    directory: "{{ __failover_directory }}"
    host: "{{ __failover_as.host }}"
    port: "{{ __failover_as.port }}"
    username: "{{ __failover_as.user }}"
    password: "{{ __failover_as.password }}"
    database: "{{ failover_postgresql_database }}"
    ca_file: "{{ failover_ca_file }}"
    token: "{{ __failover_token.tokens['failover-probe'].secret_id if failover_test.component == 'consul' else '' }}"
    rate_per_second: "{{ failover_rate_per_second }}"
    deadline_seconds: "{{ failover_deadline_seconds }}"
    max_seconds: "{{ failover_max_seconds }}"
    wait_seconds: "{{ __failover_patience }}"
    crowd: "{{ __failover_crowd }}"
    redis_slots: "{{ __failover_slots }}"
    redis_master_name: "{{ __failover_info.master_name if __failover_with_sentinels else '' }}"
    redis_replicas: "{{ failover_redis_wait_replicas }}"
  vars:
    __failover_as: "{{ __failover_settings[failover_test.component] }}"
  async: "{{ failover_max_seconds | int + 300 }}"
  poll: 0
  delegate_to: "{{ failover_client }}"
  run_once: true
  no_log: true # a token is a registered result, which no module's own no_log covers
  register: __failover_probe

- name: Wait until the probe's first writes are acknowledged
  sutazai.platform.failover_probe:
    state: writing
    run: "{{ __failover_run }}"
    directory: "{{ __failover_directory }}"
    wait_seconds: "{{ __failover_patience }}"
  delegate_to: "{{ failover_client }}"
  run_once: true
  register: __failover_target

- name: Find the node that leads the RabbitMQ test queue
  ansible.builtin.include_tasks: cluster.yml
  vars:
    __failover_wait: 30
  when: failover_test.component == 'rabbitmq'

- name: Record the current leader and the host that receives the fault
  ansible.builtin.set_fact:
    __failover_leader: "{{ __failover_leader_now }}"
    __failover_victim: "{{ failover_test.host | default('', true) or __failover_leader_now }}"
  run_once: true

- name: Fail if the target host of the fault is unknown
  ansible.builtin.assert:
    that: __failover_victim in __failover_members
    quiet: true
    fail_msg: >-
      Cannot determine the leader of {{ failover_test.component }}. The reported leader ({{ __failover_victim or 'none' }}) is not in the group {{
      __failover_component.group }}. Check the cluster with sutazai.platform.status.
  run_once: true

---
argument_specs:
  main:
    short_description: Prepare the client and the cluster nodes for failover tests
    description:
      - >-
        Prepares the hosts for failover tests. On C(failover_client), installs the libraries for the probe, a client that writes continuously during a
        test. On the cluster nodes, installs nftables.
      - Fails unless C(failover_allowed) is true.
    options:
      failover_allowed: &failover_allowed
        description: Whether fault injection is allowed on this platform. Set C(platform_failover_tests_allowed) in the inventory.
        type: bool
        default: "{{ platform_failover_tests_allowed | default(false) }}"
      failover_client: &failover_client
        description: The host that runs the probe, a client that writes continuously during a test. This host must not be a node of any tested cluster.
        type: str
        default: "{{ groups['clients'] | default([]) | first | default('') }}"
  run:
    short_description: Run one failover test
    description:
      - >-
        Runs one failover test. Checks the cluster health, starts the probe (a client that writes continuously), and injects the fault on the leader.
        Then reverts the fault, waits for recovery, stops the probe, and writes a report.
      - C(sutazai.platform.failover_test) includes this entry point once per test, on the client and all cluster nodes.
    options:
      failover_allowed: *failover_allowed
      failover_client: *failover_client
      failover_test:
        description: The test to run.
        type: dict
        required: true
        options:
          component:
            description: The component to test.
            type: str
            required: true
            choices: [postgresql, redis, rabbitmq, consul]
          fault:
            description:
              - >-
                The fault to inject. The module C(failover_fault) describes C(kill_process), C(pause_process), C(use_up_memory), C(isolate_host),
                C(cut_from_majority), C(fill_disk) and C(stop_host).
              - C(stop_failure_domain) powers off every host in the target's failure domain, and C(stop_all_hosts) every host except the clients.
              - >-
                C(switchover) promotes another PostgreSQL node to leader. C(command) runs C(failover_command) on the controller. C(none) injects no
                fault and measures a baseline.
            type: str
            required: true
            choices: [kill_process, pause_process, use_up_memory, isolate_host, cut_from_majority, stop_host, switchover, command, none, stop_failure_domain,
                      stop_all_hosts, fill_disk]
          host:
            description: The host on which to inject the fault. Defaults to the leader at the start of the test.
            type: str
          hold_seconds:
            description: Overrides C(failover_hold_seconds) for this test.
            type: float
          max_gap_seconds:
            description: Overrides C(failover_max_gap_seconds) for this test.
            type: float
          crowd:
            description: Overrides C(failover_crowd) for this test.
            type: int
      failover_results_directory:
        description: Directory on the controller for the reports.
        type: path
        default: "{{ ('.cache/failover/' ~ platform_name) | realpath }}"
      failover_rate_per_second:
        description: Number of writes per second in each series.
        type: float
        default: 10
      failover_deadline_seconds:
        description: Timeout for each write, in seconds.
        type: float
        default: 3
      failover_before_seconds:
        description: How long to write before the fault, in seconds.
        type: int
        default: 5
      failover_after_seconds:
        description: How long to write after the cluster is healthy again, in seconds.
        type: int
        default: 10
      failover_max_seconds:
        description: Time after which the probe stops by itself, in seconds.
        type: int
        default: 900
      failover_crowd:
        description:
          - >-
            Number of additional idle clients that stay connected during the test. They all reconnect as soon as their connections drop, which
            simulates a reconnection storm.
          - The test fails if any idle client is disconnected at the end. Ignored for Consul, whose clients are the agents on each host.
        type: int
        default: 0
      failover_hold_seconds:
        description: Duration of a fault, in seconds.
        type: float
        default: 30
      failover_guard_seconds:
        description: Delay of the rollback timer, in seconds. If a fault is still active this long after its planned end, the timer reverts the fault.
        type: float
        default: 60
      failover_settle_seconds:
        description: Delay between the end of the fault and the first health check, in seconds. The cluster needs this time to detect the fault.
        type: int
        default: 3
      failover_recovery_timeout_seconds:
        description: How long the cluster may take to become healthy again, in seconds.
        type: int
        default: 300
      failover_max_gap_seconds:
        description: Maximum allowed time without an acknowledged write, in seconds. With V(0), the gap is measured but has no limit.
        type: float
        default: 0
      failover_power_off_command:
        description:
          - >-
            Command that the controller runs to power this host off immediately, as a list of arguments. The fault C(stop_host) requires it. Set it in
            the inventory, for example to C([docker, kill, "{{ inventory_hostname }}"]).
        type: list
        elements: str
        default: []
      failover_power_on_command:
        description: >-
          Command that the controller runs to power this host on, as a list of arguments. It must also succeed if the host is already running.
        type: list
        elements: str
        default: []
      failover_command:
        description: Command that the fault C(command) runs on the controller, as a list of arguments.
        type: list
        elements: str
        default: []
      failover_ca_file:
        description: CA bundle that the probe uses to verify server certificates.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      failover_postgresql_host:
        description: Host name that PostgreSQL clients connect to.
        type: str
        default: postgresql-rw.service.consul
      failover_postgresql_port:
        description: Port of the PostgreSQL connection pooler.
        type: int
        default: 6432
      failover_postgresql_user:
        description: Name of the user that the probe connects as.
        type: str
        default: application
      failover_postgresql_password:
        description: Password of O(failover_postgresql_user).
        type: str
        no_log: true
        default: ""
      failover_postgresql_database:
        description: PostgreSQL database in which the probe may create a table.
        type: str
        default: application
      failover_redis_host:
        description: Host name that Redis clients connect to.
        type: str
        default: redis.service.consul
      failover_redis_port:
        description: Port that Redis clients connect to.
        type: int
        default: 6379
      failover_redis_sentinel_host:
        description: Host name of the sentinels. Used if Redis runs in Sentinel mode.
        type: str
        default: redis-sentinel.service.consul
      failover_redis_sentinel_port:
        description: The sentinels' port.
        type: int
        default: 26379
      failover_redis_user:
        description: Name of the user that the probe connects as.
        type: str
        default: application
      failover_redis_password:
        description: Password of O(failover_redis_user).
        type: str
        no_log: true
        default: ""
      failover_redis_wait_replicas:
        description: Number of replicas that must confirm each write with C(WAIT).
        type: int
        default: 1
      failover_rabbitmq_host:
        description: Host name that RabbitMQ clients connect to.
        type: str
        default: rabbitmq.service.consul
      failover_rabbitmq_port:
        description: Port that RabbitMQ clients connect to.
        type: int
        default: 5671
      failover_rabbitmq_user:
        description: Name of the user that the probe connects as.
        type: str
        default: application
      failover_rabbitmq_password:
        description: Password of O(failover_rabbitmq_user).
        type: str
        no_log: true
        default: ""
      failover_consul_url:
        description: URL of the Consul agent on the client host.
        type: str
        default: http://127.0.0.1:8500
      failover_consul_management_token:
        description: Consul management token. Used to create a token that can write only the probe's keys.
        type: str
        no_log: true
        default: "{{ platform_consul_management_token | default('') }}"

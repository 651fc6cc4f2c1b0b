---
argument_specs:
  main:
    short_description: Install a RabbitMQ cluster node
    description:
      - >-
        Installs and configures RabbitMQ, joins all nodes into one cluster, and creates users, virtual hosts and policies. You can set up all nodes in
        parallel.
      - >-
        The role does not restart a node when a setting changes. It reports a pending restart, and C(sutazai.platform.messaging) then does a rolling
        restart.
      - AMQP without TLS is disabled unless you set O(rabbitmq_plain_port).
    options:
      rabbitmq_members: &rabbitmq_members
        description: The cluster hosts, an odd number. Their short host names become the node names and must resolve on every node.
        type: list
        elements: str
        default: "{{ groups['rabbitmq'] }}"
      rabbitmq_removed_members: &rabbitmq_removed_members
        description: >-
          Hosts to remove from the cluster with C(sutazai.platform.scale), or that were already removed. They must not be in the group C(rabbitmq).
        type: list
        elements: str
        default: "{{ groups['rabbitmq_removed'] | default([]) }}"
      rabbitmq_cluster_name: &rabbitmq_cluster_name
        description: Name of the cluster, shown to clients and in metrics.
        type: str
        default: "{{ platform_name }}"
      rabbitmq_version:
        description: >-
          RabbitMQ version to generate the configuration for, such as 4.2. Defaults to the version in the Debian release. Set it if you install from
          another repository.
        type: str
        default: ""
      rabbitmq_addresses:
        description: Listen addresses for clients. The first address is also used for inter-node traffic.
        type: list
        elements: str
        default:
          - "{{ platform_address }}"
          - 127.0.0.1
      rabbitmq_port:
        description: Port for AMQP over TLS.
        type: int
        default: 5671
      rabbitmq_plain_port:
        description: Port for AMQP without TLS. V(0) disables this listener.
        type: int
        default: 0
      rabbitmq_management_address: &rabbitmq_management_address
        description: Listen address of the management API and UI, which use HTTPS only.
        type: str
        default: "{{ platform_address }}"
      rabbitmq_management_port: &rabbitmq_management_port
        description: Port of the management API and UI.
        type: int
        default: 15671
      rabbitmq_prometheus_address:
        description: Listen address of the Prometheus metrics endpoint.
        type: str
        default: "{{ platform_address }}"
      rabbitmq_prometheus_port:
        description: Port of the Prometheus metrics endpoint.
        type: int
        default: 15691
      rabbitmq_prometheus_tls:
        description: Whether the metrics are served over HTTPS.
        type: bool
        default: true
      rabbitmq_scheduler_busy_wait:
        description: >-
          Whether idle Erlang schedulers busy-wait. Busy waiting lowers latency slightly but takes CPU time from other processes. Disable it on hosts
          that run other services.
        type: bool
        default: true
      rabbitmq_distribution_tls:
        description: >-
          Whether inter-node traffic uses TLS. All nodes must have the same setting, so stop all nodes before you change it on an existing cluster.
        type: bool
        default: false
      rabbitmq_tls_ca_file: &rabbitmq_tls_ca_file
        description: CA bundle used to verify client and peer certificates.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      rabbitmq_tls_cert_file:
        description: The host's certificate with its chain.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      rabbitmq_tls_key_file:
        description: Private key of the host's certificate.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      rabbitmq_tls_group:
        description: Group that may read the private key. The user C(rabbitmq) is added to this group.
        type: str
        default: "{{ platform_tls_group | default('sutazai-tls') }}"
      rabbitmq_tls_reload_directory:
        description: Directory of the hook scripts that run after a certificate renewal.
        type: path
        default: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}/reload.d"
      rabbitmq_tls_versions:
        description: The enabled TLS versions.
        type: list
        elements: str
        choices:
          - tlsv1.3
          - tlsv1.2
        default:
          - tlsv1.3
          - tlsv1.2
      rabbitmq_require_client_certificate:
        description: Whether AMQP clients must present a certificate signed by the CA (mutual TLS).
        type: bool
        default: false
      rabbitmq_plugins:
        description: >-
          Plugins to enable. The role requires C(rabbitmq_management). C(rabbitmq_shovel), C(rabbitmq_federation) and their C(_management) plugins are
          also available.
        type: list
        elements: str
        default:
          - rabbitmq_management
          - rabbitmq_prometheus
          - rabbitmq_consistent_hash_exchange
      rabbitmq_default_queue_type:
        description: Queue type used when a client declares a queue without a type.
        type: str
        choices:
          - quorum
          - classic
          - stream
        default: quorum
      rabbitmq_quorum_group_size: &rabbitmq_quorum_group_size
        description: Target number of members (replicas) of each quorum queue.
        type: int
        default: "{{ [3, rabbitmq_members | length] | min }}"
      rabbitmq_memory_high_watermark_percent:
        description: >-
          Memory high watermark, in percent of the node's memory. Above the watermark, publishers are blocked. Defaults to 60 on a dedicated host or
          if O(rabbitmq_memory_limit_bytes) is set. Otherwise the default comes from the host's memory budget (see docs/start/planning.md).
        type: int
        default: "{{ 60 if rabbitmq_memory_limit_bytes | int > 0 else 'rabbitmq' | sutazai.platform.memory_percent }}"
      rabbitmq_memory_limit_bytes:
        description: >-
          The cgroup memory limit of the service, in bytes. The high watermark is relative to this limit. V(0) means no limit, so the watermark is
          relative to the host's memory.
        type: int
        default: 0
      rabbitmq_disk_free_limit_bytes:
        description: Free disk space below which publishers are blocked, in bytes.
        type: int
        default: 2147483648
      rabbitmq_open_files_limit:
        description: Limit on the service's open files, including connections.
        type: int
        default: 65536
      rabbitmq_heartbeat_seconds:
        description: Heartbeat timeout that the server proposes to clients, in seconds.
        type: int
        default: 60
      rabbitmq_net_tick_seconds:
        description: >-
          The Erlang C(net_ticktime), in seconds. A peer is considered down after it has not responded for about this long (plus or minus 25 %).
          Below 15, a broken link can pause both of its ends. The synchronisation of mirrored queues can delay ticks, so it needs a higher value.
        type: int
        default: "{{ 60 if rabbitmq_mirrored_queues else 15 }}"
      rabbitmq_watchdog_seconds:
        description: Time after which systemd kills and restarts a frozen node, in seconds. 0 disables the watchdog.
        type: int
        default: 60
      rabbitmq_consumer_timeout_seconds:
        description: >-
          Delivery acknowledgement timeout, in seconds. RabbitMQ closes the channel of a consumer that exceeds it, so it limits the length of a stream.
        type: int
        default: "{{ [1800, 6 * platform_model_deadline_seconds | default(900) | int] | max }}"
      rabbitmq_loopback_users:
        description: Users that may connect over loopback only.
        type: list
        elements: str
        default:
          - guest
      rabbitmq_extra_settings:
        description: Additional rabbitmq.conf settings, as keys and values.
        type: dict
        default: {}
      rabbitmq_erlang_cookie:
        description: >-
          The shared secret with which nodes and CLI tools authenticate. The role cannot change the cookie of a cluster that already has data.
        type: str
        required: true
        no_log: true
      rabbitmq_admin_user: &rabbitmq_admin_user
        description: Name of the administrator that the role connects as.
        type: str
        default: admin
      rabbitmq_admin_password: &rabbitmq_admin_password
        description: Password of O(rabbitmq_admin_user). The next run applies a changed password.
        type: str
        required: true
        no_log: true
      rabbitmq_application_user: &rabbitmq_application_user
        description: Name of the user that the platform's own services connect as.
        type: str
        default: application
      rabbitmq_application_password: &rabbitmq_application_password
        description: Password of O(rabbitmq_application_user).
        type: str
        required: true
        no_log: true
      rabbitmq_vhosts: &rabbitmq_vhosts
        description: Virtual hosts to manage. Unlisted virtual hosts are not changed.
        type: list
        elements: dict
        options:
          name:
            description: Name of the virtual host.
            type: str
            required: true
          default_queue_type:
            description: Queue type used when a client declares a queue without a type.
            type: str
            choices:
              - quorum
              - classic
              - stream
          state:
            description: V(absent) deletes the virtual host and everything in it.
            type: str
            choices:
              - present
              - absent
            default: present
        default:
          - name: "/"
      rabbitmq_users: &rabbitmq_users
        description: >-
          Users in addition to the administrator. Each user gets exactly the listed permissions, and unlisted users are not changed. Users for the
          workers, Flower and the autoscaler are created automatically from variables such as C(celery_rabbitmq_password). An entry in this list
          overrides an automatic user of the same name.
        type: list
        elements: dict
        options:
          name:
            description: Name of the user.
            type: str
            required: true
          password:
            description: Password of the user. Required unless the state is V(absent).
            type: str
            no_log: true
          tags:
            description: Tags of the user, such as C(monitoring).
            type: list
            elements: str
            default: []
          permissions:
            description: The user's permissions, one entry per virtual host. Permissions in other virtual hosts are revoked.
            type: list
            elements: dict
            default: []
            options:
              vhost:
                description: Name of the virtual host.
                type: str
                required: true
              configure:
                description: Regular expression for the resources that the user may declare and delete.
                type: str
                default: ".*"
              write:
                description: Regular expression for the resources that the user may publish to.
                type: str
                default: ".*"
              read:
                description: Regular expression for the resources that the user may consume from.
                type: str
                default: ".*"
          state:
            description: Whether the user should exist.
            type: str
            choices:
              - present
              - absent
            default: present
      rabbitmq_absent_users: &rabbitmq_absent_users
        description: Names of users to delete.
        type: list
        elements: str
        default:
          - guest
      rabbitmq_policies: &rabbitmq_policies
        description: Policies to manage. Unlisted policies are not changed.
        type: list
        elements: dict
        options:
          name:
            description: Name of the policy.
            type: str
            required: true
          vhost:
            description: Name of the virtual host that contains the object.
            type: str
            default: "/"
          pattern:
            description: Regular expression for the queue or exchange names that the policy applies to.
            type: str
            default: ".*"
          apply_to:
            description: The kind of object that the policy applies to.
            type: str
            choices:
              - all
              - queues
              - classic_queues
              - quorum_queues
              - streams
              - exchanges
            default: all
          priority:
            description: Priority of the policy. If several policies match, only the policy with the highest priority applies.
            type: int
            default: 0
          definition:
            description: The keys and values that the policy sets. Required unless the state is V(absent).
            type: dict
          state:
            description: Whether the policy should exist.
            type: str
            choices:
              - present
              - absent
            default: present
        default: []
      rabbitmq_topology:
        description:
          - >-
            Exchanges, queues and bindings to declare. All are durable. If an existing object has another type or other arguments, the role fails and
            prints migration steps. Unlisted objects are not changed, but C(sutazai.platform.drift) reports them.
          - Celery also declares its queues. Configure Celery with a topic exchange, and put only C(x-queue-type) in its C(queue_arguments).
        type: dict
        default: &topology
          exchanges:
            - name: tasks
              type: topic
          queues:
            - name: inference
              priority: 10
              bindings:
                - exchange: tasks
                  routing_key: ai.inference
            - name: health
              priority: 8
              bindings:
                - exchange: tasks
                  routing_key: system.health
            - name: processing
              priority: 5
              bindings:
                - exchange: tasks
                  routing_key: data.proc
            - name: training
              priority: 3
              bindings:
                - exchange: tasks
                  routing_key: ai.training
            - name: history
              arguments:
                x-max-length-bytes: 1073741824
                x-overflow: reject-publish
              bindings:
                - exchange: tasks
                  routing_key: history
          partitions:
            - name: ai.tasks
              partitions: 10
              partition_by: agent_id
              routing_key_pattern: ai.tasks.{partition}
              exchange: tasks
        options:
          exchanges:
            description: Exchanges to declare.
            type: list
            elements: dict
            default: []
            options:
              name:
                description: Name of the exchange.
                type: str
                required: true
              vhost: &vhost
                description: Name of the virtual host that contains the object.
                type: str
                default: /
              type:
                description: The exchange type. Celery's delayed tasks need V(topic).
                type: str
                default: topic
              arguments:
                description: Optional arguments of the exchange.
                type: dict
              state:
                description: V(absent) deletes the exchange if it has no bindings.
                type: str
                choices:
                  - present
                  - absent
                default: present
          queues:
            description: Queues to declare. Policies set the dead-letter exchange on every queue, and the delivery limit on quorum queues.
            type: list
            elements: dict
            default: []
            options:
              name:
                description: Name of the queue.
                type: str
                required: true
              vhost: *vhost
              type:
                description: The queue type. Defaults to V(quorum), or to V(classic) if O(rabbitmq_mirrored_queues=true).
                type: str
                choices:
                  - quorum
                  - classic
                  - stream
              priority:
                description: >-
                  Priority of the queue's messages. RabbitMQ has no priorities between queues, so give a queue dedicated workers if it must take
                  precedence. Before RabbitMQ 4.0, quorum queues have no message priorities. From 4.0, they have two levels: priorities up to 4 are
                  normal, and priorities above 4 are high. From 4.3, they have 32 levels. Classic queues get C(x-max-priority).
                type: int
              single_active_consumer:
                description: Whether to deliver messages to only one consumer at a time, which preserves their order.
                type: bool
                default: false
              arguments:
                description: Additional queue arguments, such as C(x-max-length).
                type: dict
              bindings:
                description: Bindings from exchanges to the queue.
                type: list
                elements: dict
                default: []
                options:
                  exchange:
                    description: Name of the exchange.
                    type: str
                    required: true
                  routing_key:
                    description: The routing key.
                    type: str
                    default: ""
                  arguments:
                    description: Arguments of the binding.
                    type: dict
              state:
                description: V(absent) deletes the queue and its bindings if the queue has no messages and no consumers.
                type: str
                choices:
                  - present
                  - absent
                default: present
          partitions:
            description: >-
              Consistent hash exchanges, each with a set of partition queues. Messages with the same header value go to the same queue and stay in
              order. You can change the number of partitions only while the queues are empty. Requires the plugin
              C(rabbitmq_consistent_hash_exchange).
            type: list
            elements: dict
            default: []
            options:
              name:
                description: Name of the exchange.
                type: str
                required: true
              vhost: *vhost
              partitions:
                description: Number of partition queues.
                type: int
                required: true
              partition_by:
                description: Name of the message header whose value is hashed.
                type: str
                required: true
              routing_key_pattern:
                description: >-
                  Name pattern of the partition queues, where C({partition}) is the partition number. Defaults to C(<exchange name>.{partition}).
                type: str
              exchange:
                description: >-
                  An additional exchange to which each partition queue is bound, with the queue name as the routing key. Celery workers need this
                  binding.
                type: str
              backlog_queues:
                description: >-
                  Number of queues C(<partition queue>.backlog.<number>) for each partition. Workers move a tenant's backlog to such a queue. The queues
                  are declared only if C(exchange) is set.
                type: int
                default: 2
      rabbitmq_topology_ignore: &rabbitmq_topology_ignore
        description: >-
          Regular expressions for the names of exchanges and queues that other software manages. Matching objects are not reported as undeclared.
        type: list
        elements: str
        default:
          - ^celery
          - pidbox
          - ^federation
      rabbitmq_dead_letters: &rabbitmq_dead_letters
        description: Name of the dead-letter exchange and the dead-letter queue in each virtual host. An empty string disables dead-lettering.
        type: str
        default: dead-letters
      rabbitmq_dead_letters_max_bytes: &rabbitmq_dead_letters_max_bytes
        description: Maximum total size of the message bodies in each dead-letter queue, in bytes. A full queue drops its oldest messages. V(0) means no limit.
        type: int
        default: 1073741824
      rabbitmq_dead_letters_max_messages: &rabbitmq_dead_letters_max_messages
        description: Maximum number of messages in each dead-letter queue. A full queue drops its oldest messages. V(0) means no limit.
        type: int
        default: 10000
      rabbitmq_dead_letters_expiry_seconds: &rabbitmq_dead_letters_expiry_seconds
        description: Time after which a dead letter is deleted, in seconds. The default is 14 days. V(0) means no expiry.
        type: int
        default: 1209600
      rabbitmq_accept_message_loss: &rabbitmq_accept_message_loss
        description: >-
          Names of queues, in any virtual host, that may get a new or lower length, size or time limit while they hold messages. RabbitMQ deletes the
          messages that exceed the limit. For any other such queue, the role fails before the change. Set it with C(-e) for one run.
        type: list
        elements: str
        default: []
      rabbitmq_delivery_limit: &rabbitmq_delivery_limit
        description: Maximum number of redeliveries from a quorum queue before a message is dead-lettered.
        type: int
        default: 20
      rabbitmq_mirrored_queues: &rabbitmq_mirrored_queues
        description: >-
          Whether to create mirrored classic queues for the entries of O(rabbitmq_topology) that have no type. RabbitMQ 4.0 removed mirrored queues,
          so this requires an earlier version.
        type: bool
        default: false
      rabbitmq_backup_schedule:
        description: Backup schedule of each node, as a systemd C(OnCalendar) expression.
        type: str
        default: hourly
      rabbitmq_backup_random_delay_seconds:
        description: Maximum random delay of each scheduled backup, in seconds. The delay keeps the nodes from backing up at the same time.
        type: int
        default: 600
      rabbitmq_backup_keep:
        description: Backup retention, as the number of backups that each node keeps in C(/var/backups/rabbitmq).
        type: int
        default: 48
      rabbitmq_register_service: &rabbitmq_register_service
        description: Whether the node is registered in Consul as C(rabbitmq).
        type: bool
        default: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
      rabbitmq_health_timeout_seconds: &rabbitmq_health_timeout_seconds
        description: How long to wait for a healthy cluster, in seconds.
        type: int
        default: 120
  verify:
    short_description: Fail if the RabbitMQ cluster is unhealthy
    description: Checks the health of the RabbitMQ cluster through the management API, and fails if the cluster is unhealthy. Changes nothing.
    options:
      rabbitmq_members: *rabbitmq_members
      rabbitmq_removed_members: *rabbitmq_removed_members
      rabbitmq_management_address: *rabbitmq_management_address
      rabbitmq_management_port: *rabbitmq_management_port
      rabbitmq_tls_ca_file: *rabbitmq_tls_ca_file
      rabbitmq_quorum_group_size: *rabbitmq_quorum_group_size
      rabbitmq_admin_user: *rabbitmq_admin_user
      rabbitmq_admin_password: *rabbitmq_admin_password
      # `main` checks what is in these two; the other entry points take them as they are.
      rabbitmq_vhosts: &rabbitmq_vhosts_unchecked
        description: Virtual hosts to manage.
        type: list
        elements: dict
        default:
          - name: /
      rabbitmq_topology: &rabbitmq_topology_unchecked
        description: The expected exchanges, queues and bindings.
        type: dict
        default: *topology
      rabbitmq_topology_ignore: *rabbitmq_topology_ignore
      rabbitmq_dead_letters: *rabbitmq_dead_letters
      rabbitmq_dead_letters_max_bytes: *rabbitmq_dead_letters_max_bytes
      rabbitmq_dead_letters_max_messages: *rabbitmq_dead_letters_max_messages
      rabbitmq_dead_letters_expiry_seconds: *rabbitmq_dead_letters_expiry_seconds
      rabbitmq_delivery_limit: *rabbitmq_delivery_limit
      rabbitmq_mirrored_queues: *rabbitmq_mirrored_queues
      rabbitmq_health_timeout_seconds: *rabbitmq_health_timeout_seconds
  restart:
    short_description: Restart RabbitMQ on this host if the cluster is healthy
    description: >-
      Restarts RabbitMQ on this host if the cluster is healthy. Run on one host at a time. Moves clients and queue leaders to other nodes first. Fails
      if the cluster is unhealthy. A node that is already down is restarted anyway.
    options: &restart
      rabbitmq_members: *rabbitmq_members
      rabbitmq_removed_members: *rabbitmq_removed_members
      rabbitmq_management_address: *rabbitmq_management_address
      rabbitmq_management_port: *rabbitmq_management_port
      rabbitmq_tls_ca_file: *rabbitmq_tls_ca_file
      rabbitmq_quorum_group_size: *rabbitmq_quorum_group_size
      rabbitmq_admin_user: *rabbitmq_admin_user
      rabbitmq_admin_password: *rabbitmq_admin_password
      rabbitmq_vhosts: *rabbitmq_vhosts_unchecked
      rabbitmq_topology: *rabbitmq_topology_unchecked
      rabbitmq_topology_ignore: *rabbitmq_topology_ignore
      rabbitmq_dead_letters: *rabbitmq_dead_letters
      rabbitmq_dead_letters_max_bytes: *rabbitmq_dead_letters_max_bytes
      rabbitmq_dead_letters_max_messages: *rabbitmq_dead_letters_max_messages
      rabbitmq_dead_letters_expiry_seconds: *rabbitmq_dead_letters_expiry_seconds
      rabbitmq_delivery_limit: *rabbitmq_delivery_limit
      rabbitmq_mirrored_queues: *rabbitmq_mirrored_queues
      rabbitmq_health_timeout_seconds: *rabbitmq_health_timeout_seconds
  step_down:
    short_description: Move clients and queue leaders off this node
    description: >-
      Moves clients and queue leaders off this RabbitMQ node. Waits until no quorum queue would lose its majority, then drains the node. The node
      stays in maintenance mode until its next start.
    options:
      rabbitmq_health_timeout_seconds: *rabbitmq_health_timeout_seconds
  drain:
    short_description: Drain and stop this node for maintenance
    description: >-
      Drains and stops this RabbitMQ node for maintenance. Run on one host at a time. Clients and queue leaders move to the other nodes, then RabbitMQ
      stops. RabbitMQ starts again when the host reboots.
    options: *restart
  upgrade_plan:
    short_description: Compare the running RabbitMQ version with the target version
    description: >-
      Compares the running RabbitMQ version with the target version. Stores the result in C(__rabbitmq_upgrade) for the C(upgrade) entry point.
      Changes nothing.
    options: *restart
  upgrade:
    short_description: Upgrade this node to the target version
    description: >-
      Upgrades RabbitMQ on this node. Follows the same steps as the C(restart) entry point, and installs the new packages while the service is
      stopped. Run after C(upgrade_plan), on one host at a time.
    options: *restart
  feature_flags:
    short_description: Enable the feature flags that all nodes support
    description: Enables the feature flags that all nodes support. Run after the last node is upgraded. The next upgrade requires these flags.
    options: {}
  rebalance:
    short_description: Rebalance the queue leaders across the nodes
    description: Rebalances the queue leaders across the nodes. Run after restarts, because a restarted node has no queue leaders.
    options:
      rabbitmq_management_address: *rabbitmq_management_address
      rabbitmq_management_port: *rabbitmq_management_port
      rabbitmq_tls_ca_file: *rabbitmq_tls_ca_file
      rabbitmq_admin_user: *rabbitmq_admin_user
      rabbitmq_admin_password: *rabbitmq_admin_password
  scale_in:
    short_description: Remove nodes from the cluster
    description:
      - >-
        Moves all queue members off the nodes in O(rabbitmq_removed_members), then removes the nodes from the cluster. Running nodes are drained and
        reset. Permanently lost nodes are deleted from the member list. It is safe to run this entry point again.
      - >-
        Fails without changing anything if fewer than three nodes would remain, a remaining node is down, or a queue would lose its majority or its
        messages.
    options:
      rabbitmq_members: *rabbitmq_members
      rabbitmq_removed_members: *rabbitmq_removed_members
      rabbitmq_management_address: *rabbitmq_management_address
      rabbitmq_management_port: *rabbitmq_management_port
      rabbitmq_tls_ca_file: *rabbitmq_tls_ca_file
      rabbitmq_quorum_group_size: *rabbitmq_quorum_group_size
      rabbitmq_admin_user: *rabbitmq_admin_user
      rabbitmq_admin_password: *rabbitmq_admin_password
      rabbitmq_vhosts: *rabbitmq_vhosts_unchecked
      rabbitmq_topology: *rabbitmq_topology_unchecked
      rabbitmq_topology_ignore: *rabbitmq_topology_ignore
      rabbitmq_dead_letters: *rabbitmq_dead_letters
      rabbitmq_dead_letters_max_bytes: *rabbitmq_dead_letters_max_bytes
      rabbitmq_dead_letters_max_messages: *rabbitmq_dead_letters_max_messages
      rabbitmq_dead_letters_expiry_seconds: *rabbitmq_dead_letters_expiry_seconds
      rabbitmq_delivery_limit: *rabbitmq_delivery_limit
      rabbitmq_mirrored_queues: *rabbitmq_mirrored_queues
      rabbitmq_health_timeout_seconds: *rabbitmq_health_timeout_seconds
      rabbitmq_scale_in_accept_loss:
        description: Whether to remove nodes that have a stream's replica or a classic queue's only copy. Messages that exist only there are lost.
        type: bool
        default: false
  retire:
    short_description: Stop and disable a node that was removed from the cluster
    description: >-
      Stops and disables a node that was removed from the cluster. Run on the removed host. Fails if the node is still in the cluster. Keeps the
      packages and configuration.
    options:
      rabbitmq_register_service: *rabbitmq_register_service
  rotate:
    short_description: Rotate all user passwords to the values in the inventory
    description:
      - >-
        Rotates all user passwords to the values in the inventory. Run on all nodes in one play. One node updates the users for the whole cluster. The
        administrator's password is set with C(rabbitmqctl), so the previous password is not needed.
      - A RabbitMQ user has only one password. Existing connections stay open, and new connections need the new password.
    options:
      rabbitmq_members: *rabbitmq_members
      rabbitmq_removed_members: *rabbitmq_removed_members
      rabbitmq_cluster_name: *rabbitmq_cluster_name
      rabbitmq_management_address: *rabbitmq_management_address
      rabbitmq_management_port: *rabbitmq_management_port
      rabbitmq_tls_ca_file: *rabbitmq_tls_ca_file
      rabbitmq_admin_user: *rabbitmq_admin_user
      rabbitmq_admin_password: *rabbitmq_admin_password
      rabbitmq_application_user: *rabbitmq_application_user
      rabbitmq_application_password: *rabbitmq_application_password
      rabbitmq_vhosts: *rabbitmq_vhosts
      rabbitmq_users: *rabbitmq_users
      rabbitmq_absent_users: *rabbitmq_absent_users
      rabbitmq_policies: *rabbitmq_policies
      rabbitmq_accept_message_loss: *rabbitmq_accept_message_loss
      rabbitmq_health_timeout_seconds: *rabbitmq_health_timeout_seconds
  export:
    short_description: Export the live objects as role variables
    description: Exports the live RabbitMQ objects as role variables, in the fact C(rabbitmq_export). Passwords cannot be exported.
    options:
      rabbitmq_management_address: *rabbitmq_management_address
      rabbitmq_management_port: *rabbitmq_management_port
      rabbitmq_tls_ca_file: *rabbitmq_tls_ca_file
      rabbitmq_admin_user: *rabbitmq_admin_user
      rabbitmq_admin_password: *rabbitmq_admin_password
      rabbitmq_topology_ignore: *rabbitmq_topology_ignore
      rabbitmq_dead_letters: *rabbitmq_dead_letters
  backup:
    short_description: Back up this node now
    description: >-
      Backs up this RabbitMQ node now, with the same systemd unit that scheduled backups use. Fails if the backup fails. The backup is stored on the
      host.
    options:
      rabbitmq_backup_fetch_directory:
        description: Directory on the controller that also receives the new backup, under C(rabbitmq/<host>). If empty, the backup is not downloaded.
        type: str
        default: ""
  backup_age:
    short_description: Check the age of this host's newest backup (read-only)
    options:
      rabbitmq_backup_max_age_hours:
        description: Maximum age of the newest backup, in hours. C(sutazai.platform.status) reports an older backup as a problem.
        type: int
        default: 3
  restore:
    short_description: Restore the definitions from a backup
    description:
      - >-
        Restores the RabbitMQ definitions from a backup: users, virtual hosts, permissions, policies, exchanges, queues and bindings. Backups do not
        contain messages. Objects that are not in the backup are kept.
      - >-
        Fails if the import would overwrite existing objects, unless O(rabbitmq_restore_replace_data=true). The administrator keeps the password from
        the inventory. It is safe to repeat a restore.
    options:
      rabbitmq_members: *rabbitmq_members
      rabbitmq_removed_members: *rabbitmq_removed_members
      rabbitmq_management_address: *rabbitmq_management_address
      rabbitmq_management_port: *rabbitmq_management_port
      rabbitmq_tls_ca_file: *rabbitmq_tls_ca_file
      rabbitmq_quorum_group_size: *rabbitmq_quorum_group_size
      rabbitmq_admin_user: *rabbitmq_admin_user
      rabbitmq_admin_password: *rabbitmq_admin_password
      rabbitmq_vhosts: *rabbitmq_vhosts_unchecked
      rabbitmq_topology: *rabbitmq_topology_unchecked
      rabbitmq_topology_ignore: *rabbitmq_topology_ignore
      rabbitmq_dead_letters: *rabbitmq_dead_letters
      rabbitmq_dead_letters_max_bytes: *rabbitmq_dead_letters_max_bytes
      rabbitmq_dead_letters_max_messages: *rabbitmq_dead_letters_max_messages
      rabbitmq_dead_letters_expiry_seconds: *rabbitmq_dead_letters_expiry_seconds
      rabbitmq_delivery_limit: *rabbitmq_delivery_limit
      rabbitmq_mirrored_queues: *rabbitmq_mirrored_queues
      rabbitmq_health_timeout_seconds: *rabbitmq_health_timeout_seconds
      rabbitmq_restore_from:
        description:
          - Backup to restore. If empty, the newest backup on any host is used.
          - A host name selects the newest backup on that host.
          - A file name, or C(host/file name), selects that backup.
          - A timestamp such as C(20261124T220000Z) selects the newest backup up to that time.
          - An absolute path selects a file on the controller.
        type: str
        default: ""
      rabbitmq_restore_replace_data:
        description: Whether to overwrite users, permissions, policies and parameters that differ from the backup.
        type: bool
        default: false
  transfer:
    short_description: Carry the definitions and messages from RabbitMQ 3.10 to 4.0
    description: The playbook C(upgrade_debian) runs the steps of M(sutazai.platform.rabbitmq_transfer) on one node.
    options:
      rabbitmq_transfer_step:
        description: The step to run. V(close) and V(open) run on all nodes, and keep other hosts' clients out between them.
        type: str
        choices: [check, save, close, load, open]
        default: check

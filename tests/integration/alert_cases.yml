---
# Cases that test_alert_rules.py runs with all rule files, at several values of prometheus_interval_seconds.
# A series is `VALUE` or `BEFORE then AFTER`, and changes after 3 minutes. `+2` is a counter that grows by 2 per second, and `gone` ends a series.
# `fires` names alerts that are silent before the change and fire once, `seconds` after it (default 120). Longer intervals get three more scrapes.
every request fails at low traffic:
  series:
    haproxy_backend_http_responses_total{job="edge",code="2xx"}: +0.9 then +0
    haproxy_backend_http_responses_total{job="edge",code="5xx"}: +0 then +0.9
  fires: [RequestsFail]
under 5% of many requests fail:
  series:
    haproxy_backend_http_responses_total{job="edge",code="2xx"}: +100 then +95.1
    haproxy_backend_http_responses_total{job="edge",code="5xx"}: +0 then +4.9
  seconds: 930
  fires: [ErrorBudgetBurnFast, ErrorBudgetBurnSlow]
  silent: [RequestsFail]
one request fails at night:
  series:
    haproxy_backend_http_responses_total{job="edge",code="2xx"}: "+0.01"
    haproxy_backend_http_responses_total{job="edge",code="5xx"}: 0 then 1
  seconds: 200
  silent: [RequestsFail, ErrorBudgetBurnFast, ErrorBudgetBurnSlow]
a model server fails five requests a minute, and another guard a tenth of many:
  series:
    haproxy_backend_http_responses_total{job="ollama",host="a",code="5xx"}: +0 then +0.083
    haproxy_backend_http_responses_total{job="other-guard",host="b",code="2xx"}: "+90"
    haproxy_backend_http_responses_total{job="other-guard",host="b",code="5xx"}: +0 then +10
  seconds: 150
  fires: [AnswersFail]
  silent: [RequestsFail, ErrorBudgetBurnFast]
keepalived stops everywhere, and the last agent is removed:
  series:
    node_systemd_unit_state{host="a",name="keepalived.service",state="active"}: 1 then 0
    node_systemd_unit_state{host="b",name="keepalived.service",state="active"}: 0
    up{job="ai-agent",host="a"}: 1 then gone
  fires: [VirtualAddressNotHeld, NoAgent]
one member of each pair stops:
  series:
    node_systemd_unit_state{host="a",name="keepalived.service",state="active"}: 1 then 0
    node_systemd_unit_state{host="b",name="keepalived.service",state="active"}: 1
    up{job="ai-agent",host="a"}: 1 then 0
    up{job="ai-agent",host="b"}: 1
    up{job="postgresql",host="a"}: 1 then 0
    up{job="postgresql",host="b"}: 1
    up{job="redis",host="a"}: 1
    up{job="redis",host="b"}: 1
    redis_up{job="redis",host="a"}: 1 then 0
    redis_up{job="redis",host="b"}: 1
  silent: [VirtualAddressNotHeld, NoAgent, PostgreSQLUnreachable, RedisUnreachable, TargetDown]
all members of PostgreSQL and Redis stop:
  series:
    up{job="postgresql",host="a"}: 1 then 0
    patroni_primary{scope="p",host="a"}: 1 then gone
    up{job="redis",host="a"}: 1
    redis_up{job="redis",host="a"}: 1 then 0
  fires: [PostgreSQLUnreachable, RedisUnreachable]
scrapes of the leaders time out, and the other members still see them:
  series:
    consul_server_isLeader{host="a"}: 1 then gone
    consul_server_isLeader{host="b"}: 0
    sutazai_consul_leader_known{host="m"}: 1
    up{job="postgresql",host="a"}: 1 then 0
    patroni_primary{scope="p",host="a"}: 1 then gone
    patroni_primary{scope="p",host="b"}: 0
    patroni_cluster_unlocked{scope="p",host="b"}: 0
    up{job="rabbitmq",host="a"}: 1 then 0
    up{job="rabbitmq",host="b"}: 1 then 0
    up{job="rabbitmq",host="c"}: 1
    erlang_vm_dist_node_state{job="rabbitmq",host="c",peer="rabbit@a"}: 3
  silent: [ConsulHasNoLeader, PostgreSQLHasNoLeader, RabbitMQHasNoMajority]
the leaders are lost, and the other members confirm it:
  series:
    consul_server_isLeader{host="a"}: 1 then gone
    consul_server_isLeader{host="b"}: 0
    sutazai_consul_leader_known{host="m"}: 1 then 0
    up{job="postgresql",host="a"}: 1 then 0
    patroni_primary{scope="p",host="a"}: 1 then gone
    patroni_primary{scope="p",host="b"}: 0
    patroni_cluster_unlocked{scope="p",host="b"}: 0 then 1
    up{job="rabbitmq",host="a"}: 1 then 0
    up{job="rabbitmq",host="b"}: 1 then 0
    up{job="rabbitmq",host="c"}: 1
    erlang_vm_dist_node_state{job="rabbitmq",host="c",peer="rabbit@a"}: 3 then gone
    erlang_vm_dist_node_state{job="rabbitmq",host="c",peer="rabbitmqcli-1-rabbit@c"}: 3
  fires: [ConsulHasNoLeader, PostgreSQLHasNoLeader, RabbitMQHasNoMajority]
Patroni holds the leader lock while PostgreSQL is stopped:
  series:
    up{job="postgresql",host="a"}: 1
    patroni_primary{scope="p",host="a"}: 1 then 0
    patroni_cluster_unlocked{scope="p",host="a"}: 0
  fires: [PostgreSQLHasNoLeader]
RabbitMQ is short of both memory and disk:
  series:
    rabbitmq_alarms_memory_used_watermark{host="a"}: 0 then 1
    rabbitmq_alarms_free_disk_space_watermark{host="a"}: 0 then 1
  fires: [RabbitMQStopsPublishers]
a task fails, and the consumers of a queue hang:
  series:
    rabbitmq_detailed_queue_messages_ready{vhost="/",queue="dead-letters",host="a"}: 12 then 13
    rabbitmq_detailed_queue_messages_ready{vhost="/",queue="work",host="a"}: 0 then 900
    rabbitmq_detailed_queue_consumers{vhost="/",queue="work",host="a"}: 2
  fires: [RabbitMQNewDeadLetters]
  silent: [RabbitMQQueueStalled]
the consumers still hang after 17 minutes:
  series:
    rabbitmq_detailed_queue_messages_ready{vhost="/",queue="dead-letters",host="a"}: 12 then 13
    rabbitmq_detailed_queue_messages_ready{vhost="/",queue="work",host="a"}: 0 then 900
    rabbitmq_detailed_queue_consumers{vhost="/",queue="work",host="a"}: 2
    rabbitmq_detailed_queue_messages_ready{vhost="/",queue="draining",host="a"}: 900+-0.1
    rabbitmq_detailed_queue_consumers{vhost="/",queue="draining",host="a"}: 2
    rabbitmq_detailed_queue_messages_ready{vhost="/",queue="celery_delayed_8",host="a"}: 1
  seconds: 1020
  fires: [RabbitMQQueueStalled]
  silent: [RabbitMQNewDeadLetters, NobodyWorks]
Fabio fails its check on a host with a dead agent, and an extra job is down:
  series:
    up{job="consul",host="a"}: 1
    up{job="ai-agent",host="a"}: 0
    sutazai_failing_checks{host="a",service="fabio"}: 0 then 1
    up{job="legacy",instance="old:80"}: 1 then 0
  fires: [ServiceFails, TargetDown]
  silent: [ComponentDown]
a host is sound:
  series:
    consul_agent_tls_cert_expiry{host="a"}: 0 then 864000
    node_filesystem_avail_bytes{host="a",mountpoint="/"}: 50
    node_filesystem_size_bytes{host="a",mountpoint="/"}: 100
    node_filesystem_files_free{host="a",mountpoint="/"}: 0
    node_filesystem_files{host="a",mountpoint="/"}: 0
    node_filesystem_avail_bytes{host="a",mountpoint="/media/cdrom"}: 0
    node_filesystem_size_bytes{host="a",mountpoint="/media/cdrom"}: 100
    node_filesystem_readonly{host="a",mountpoint="/media/cdrom"}: 1
    node_time_seconds{host="a"}: 4+1
  seconds: 330
  silent:
    [CertificateExpiryCritical, NodeFilesystemAlmostOutOfSpace, NodeFilesystemAlmostOutOfFiles, NodeFilesystemBecameReadOnly, NodeClockSkewDetected,
     DiskFillsUp]
a host has every fault:
  series:
    consul_agent_tls_cert_expiry{host="a"}: 8640000 then -3600
    node_filesystem_avail_bytes{host="a",mountpoint="/mnt/data"}: 50 then 0
    node_filesystem_size_bytes{host="a",mountpoint="/mnt/data"}: 100
    node_filesystem_files_free{host="a",mountpoint="/"}: 50 then 0
    node_filesystem_files{host="a",mountpoint="/"}: 100
    node_filesystem_readonly{host="a",mountpoint="/srv"}: 0 then 1
    node_time_seconds{host="a"}: +1 then +0
  seconds: 330
  fires:
    [CertificateExpires, CertificateExpiryCritical, NodeFilesystemAlmostOutOfSpace, NodeFilesystemAlmostOutOfFiles, NodeFilesystemBecameReadOnly,
     NodeClockSkewDetected]
the monitoring fails once in each way:
  series:
    alertmanager_notifications_failed_total{host="m",integration="slack"}: 0 then 1
    alertmanager_config_last_reload_successful{host="m"}: 1
    prometheus_config_last_reload_successful{host="m"}: 1
    prometheus_rule_evaluation_failures_total{host="m",rule_group="own"}: 0 then 1
    prometheus_notifications_dropped_total{host="m"}: 0 then 1
    prometheus_remote_storage_samples_failed_total{host="m",url="u"}: 0
    prometheus_remote_storage_samples_retried_total{host="m",url="u"}: 0 then 500
    sutazai_consul_last_read_timestamp_seconds{host="m"}: -66+1
  seconds: 370
  silent: &monitoring
    [AlertmanagerFailedToSendAlerts, AlertmanagerFailedReload, PrometheusBadConfig, PrometheusRuleFailures, PrometheusDropsAlerts,
     PrometheusRemoteStorageFailures, ConsulDiscoveryStale]
the monitoring keeps failing:
  series:
    alertmanager_notifications_failed_total{host="m",integration="slack"}: +0 then +0.05
    alertmanager_config_last_reload_successful{host="m"}: 1 then 0
    prometheus_config_last_reload_successful{host="m"}: 1 then 0
    prometheus_rule_evaluation_failures_total{host="m",rule_group="own"}: +0 then +0.1
    prometheus_notifications_dropped_total{host="m"}: +0 then +0.1
    prometheus_remote_storage_samples_failed_total{host="m",url="u"}: +0 then +100
    prometheus_remote_storage_samples_retried_total{host="m",url="u"}: 0
    sutazai_consul_last_read_timestamp_seconds{host="m"}: +1 then +0
  seconds: 930
  fires: *monitoring

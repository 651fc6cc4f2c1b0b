---
__autoscaler_user: sutazai-autoscaler
__autoscaler_configuration: /etc/sutazai/autoscaler
__autoscaler_settings_file: "{{ __autoscaler_configuration }}/settings.yml"
__autoscaler_program: /opt/sutazai-runtime/current/bin/sutazai-autoscaler
__autoscaler_manager_unit: /etc/systemd/system/sutazai-autoscaler.service
__autoscaler_decides: "{{ inventory_hostname in autoscaler_managers }}"
__autoscaler_units: "{{ ['sutazai-autoscaler-report'] + (['sutazai-autoscaler'] if __autoscaler_decides else []) }}"
__autoscaler_service_rules: "{{ autoscaler_rules | combine(__autoscaler_application_rules) if __autoscaler_application_rules else autoscaler_rules }}"
# Queue metrics default to the application's virtual host, and to the queue with the name of the service.
__autoscaler_application_rules: >-
  {%- set rules = {} -%}
  {%- for application in applications | default([], true) if application.state | default('present') != 'absent' -%}
  {%- for service, rule in (application.scaling | default({}, true)).items() -%}
  {%- set metrics = [] -%}
  {%- for metric in rule.metrics | default([], true) -%}
  {%- set defaults = {'virtual_host': 'app-' ~ application.name, 'queues': [service]} -%}
  {%- set _ = metrics.append(defaults | combine(metric) if metric.type | default('') is match('queue_') else metric) -%}
  {%- endfor -%}
  {%- set _ = rules.update({application.name ~ '_' ~ service: rule | combine({'metrics': metrics}) if metrics else rule}) -%}
  {%- endfor -%}
  {%- endfor -%}
  {{ rules }}
__autoscaler_all_rules: >-
  {{ __autoscaler_service_rules
     | combine(dict(autoscaler_worker_rules.keys() | map('regex_replace', '^', 'workers/') | zip(autoscaler_worker_rules.values()))) }}
__autoscaler_problems: >-
  {{ (__autoscaler_service_rules | sutazai.platform.autoscaler_problems)
     + (autoscaler_worker_rules | sutazai.platform.autoscaler_problems(workers=true)) }}
__autoscaler_asks_rabbitmq: "{{ __autoscaler_all_rules.values() | map(attribute='metrics') | flatten | selectattr('type', 'match', 'queue_') | length > 0 }}"
# A task that comes shall wait for 5 s, and a tenth of the workers have nothing to do. More are there at once: they only take what the pools allow.
__autoscaler_usual_workers:
  partition: "{{ __autoscaler_usual_worker | combine({'metrics': __autoscaler_partition_metrics}) }}"
  inference: "{{ __autoscaler_usual_worker }}"
  processing: "{{ __autoscaler_usual_worker }}"
__autoscaler_usual_worker:
  min_replicas: 1
  max_replicas: 10000
  metrics:
    - &waiting {type: queue_seconds, target: 5, scale_up_threshold: 10, scale_down_threshold: 1}
    - &busy {type: queue_busy, target: 0.7, scale_up_threshold: 0.9, scale_down_threshold: 0.4}
  cooldown: {scale_up: 15, scale_down: 300}
  max_step: {scale_up: 100, scale_down: 10}
__autoscaler_partition_metrics:
  - {<<: *waiting, queues: [ai.tasks.*]}
  - {<<: *busy, queues: [ai.tasks.*]}
__autoscaler_url: http://127.0.0.1:8500
__autoscaler_api_host: "{{ inventory_hostname | sutazai.platform.consul_server_for(autoscaler_consul_servers, groups) }}"
__autoscaler_token_name: "autoscaler/{{ inventory_hostname }}"
# A node that only reports may write its own report, and nothing else.
__autoscaler_policy:
  name: "autoscaler-{{ inventory_hostname | regex_replace('[^A-Za-z0-9_-]', '-') }}"
  description: "The autoscaler on {{ inventory_hostname }}"
  rules: "{{ lookup('sutazai.platform.template', 'policy.hcl.j2') }}"

__autoscaler_settings:
  interval_seconds: "{{ autoscaler_interval_seconds | int }}"
  dry_run: "{{ autoscaler_dry_run | bool }}"
  rebalance: "{{ autoscaler_rebalance | bool }}"
  metrics: {address: "{{ autoscaler_metrics_address }}", port: "{{ autoscaler_metrics_port | int }}"}
  prometheus:
    address: "{{ autoscaler_address }}"
    port: "{{ autoscaler_port | int }}"
    ca_file: "{{ autoscaler_tls_ca_file }}"
    cert_file: "{{ autoscaler_tls_cert_file }}"
    key_file: "{{ autoscaler_tls_key_file }}"
  docker: {socket: "{{ autoscaler_docker_socket }}"}
  consul:
    url: "{{ __autoscaler_url }}"
    token_file: "{{ __autoscaler_configuration }}/consul.token"
    prefix: "{{ autoscaler_prefix }}"
    lock_ttl_seconds: "{{ autoscaler_lock_ttl_seconds | int }}"
    lock_delay_seconds: "{{ autoscaler_lock_delay_seconds | int }}"
  rules: "{{ __autoscaler_all_rules }}"
__autoscaler_rabbitmq:
  rabbitmq:
    urls: "{{ autoscaler_rabbitmq_urls }}"
    ca_file: "{{ autoscaler_tls_ca_file }}"
    username: "{{ autoscaler_rabbitmq_user }}"
    password_file: "{{ __autoscaler_configuration }}/rabbitmq.password"
__autoscaler_rendered: "{{ __autoscaler_settings | combine(__autoscaler_rabbitmq if __autoscaler_asks_rabbitmq else {}) | to_nice_json }}"

__autoscaler_files: >-
  {{ __autoscaler_common_files + (__autoscaler_manager_files if __autoscaler_decides else [])
     + (__autoscaler_password_files if __autoscaler_decides and __autoscaler_asks_rabbitmq else []) }}
__autoscaler_common_files:
  - {path: "{{ __autoscaler_configuration }}", state: directory, group: "{{ __autoscaler_user }}", mode: "0750"}
  # JSON is YAML too.
  - path: "{{ __autoscaler_settings_file }}"
    content: "{{ __autoscaler_rendered }}"
    group: "{{ __autoscaler_user }}"
    mode: "0640"
    validate: "{{ __autoscaler_program }} check --config %s"
  - "{{ __autoscaler_token_here }}"
  - path: /etc/systemd/system/sutazai-autoscaler-report.service
    content: "{{ lookup('sutazai.platform.template', 'unit.service.j2', template_vars={'command': 'report', 'more': ' --node ' ~ autoscaler_node}) }}"
__autoscaler_token_here:
  path: "{{ __autoscaler_configuration }}/consul.token"
  content: "{{ __autoscaler_token.tokens[__autoscaler_token_name].secret_id }}"
  owner: "{{ __autoscaler_user }}"
  mode: "0600"
__autoscaler_manager_files:
  - path: "{{ __autoscaler_manager_unit }}"
    content: "{{ lookup('sutazai.platform.template', 'unit.service.j2', template_vars={'command': 'run', 'more': ''}) }}"
__autoscaler_password_files:
  - {path: "{{ __autoscaler_configuration }}/rabbitmq.password", content: "{{ autoscaler_rabbitmq_password }}", owner: "{{ __autoscaler_user }}", mode: "0600"}
# Tokens and passwords are read at each use.
__autoscaler_restart_paths: [/opt/sutazai-runtime/current, "{{ __autoscaler_settings_file }}"]

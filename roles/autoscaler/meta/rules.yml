---
rules:
  - holds: "{{ __autoscaler_problems | length == 0 }}"
    otherwise: The autoscaler rules must be valid. {{ __autoscaler_problems | join(' ') }}
  - holds: >-
      {{ __autoscaler_problems | length > 0 or not __autoscaler_decides or not __autoscaler_asks_rabbitmq or autoscaler_rabbitmq_password | length > 0
      }}
    otherwise: >-
      autoscaler_rabbitmq_password must be set when a rule uses a queue metric. Set it to the password of the RabbitMQ user
      {{ autoscaler_rabbitmq_user }}.
  - holds: "{{ __autoscaler_problems | length > 0 or not __autoscaler_decides or not __autoscaler_asks_rabbitmq or autoscaler_rabbitmq_urls | length > 0 }}"
    otherwise: autoscaler_rabbitmq_urls must not be empty when a rule uses a queue metric. Add hosts to the group rabbitmq.
  - holds: "{{ autoscaler_consul_servers | length > 0 }}"
    otherwise: autoscaler_consul_servers must not be empty. Add hosts to the group consul_servers.
  - holds: "{{ 1 <= autoscaler_port | int <= 65535 }}"
    otherwise: autoscaler_port must be between 1 and 65535, but is {{ autoscaler_port }}.
  - holds: "{{ autoscaler_node is match('^[A-Za-z0-9][A-Za-z0-9._-]*$') }}"
    otherwise: autoscaler_node must be a valid host name, but is {{ autoscaler_node or 'empty' }}.
  - holds: "{{ 5 <= autoscaler_interval_seconds | int <= 300 }}"
    otherwise: autoscaler_interval_seconds must be between 5 and 300, but is {{ autoscaler_interval_seconds }}.
  - holds: "{{ 10 <= autoscaler_lock_ttl_seconds | int <= 3600 }}"
    otherwise: autoscaler_lock_ttl_seconds must be between 10 and 3600, but is {{ autoscaler_lock_ttl_seconds }}.
  - holds: "{{ 0 <= autoscaler_lock_delay_seconds | int <= 60 }}"
    otherwise: autoscaler_lock_delay_seconds must be between 0 and 60, but is {{ autoscaler_lock_delay_seconds }}.

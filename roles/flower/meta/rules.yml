---
rules:
  - holds: "{{ flower_user is match('^[^:]+$') }}"
    otherwise: flower_user must be a name without a colon, but is {{ flower_user or 'empty' }}.
  - holds: "{{ flower_password | length >= 12 }}"
    otherwise: flower_password must have at least 12 characters. Set a longer password.
  - holds: "{{ flower_rabbitmq_password | length > 0 }}"
    otherwise: flower_rabbitmq_password must not be empty. Set it to the password of the RabbitMQ user {{ flower_rabbitmq_user }}.
  - holds: "{{ flower_rabbitmq_nodes | length > 0 }}"
    otherwise: flower_rabbitmq_nodes must not be empty. Add hosts to the group rabbitmq.
  - holds: "{{ flower_tasks_maximum | int >= 1 }}"
    otherwise: flower_tasks_maximum must be at least 1, but is {{ flower_tasks_maximum }}.

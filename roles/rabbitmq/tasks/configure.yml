---
- name: Write the Erlang cookie
  sutazai.platform.files:
    files:
      - {path: "{{ __rabbitmq_home }}/.erlang.cookie", content: "{{ rabbitmq_erlang_cookie }}", owner: rabbitmq, group: rabbitmq, mode: "0400"}
  diff: false
  no_log: true

# rabbitmq.conf comes last: with it the unit may start.
- name: Write the RabbitMQ configuration
  sutazai.platform.files:
    files: "{{ __rabbitmq_files | rejectattr('path', 'in', [] if rabbitmq_distribution_tls else [__rabbitmq_distribution_tls_file]) }}"

---
- name: Start RabbitMQ and the service that rejoins it after a network partition
  sutazai.platform.clustered_service:
    name: rabbitmq-server
    restart_paths: "{{ __rabbitmq_restart_paths }}"
    units:
      - name: rabbitmq-rejoin
        restart_paths: ["{{ __rabbitmq_rejoin }}", "{{ __rabbitmq_rejoin_unit }}"]
        on_stale: restart
  register: __rabbitmq_service

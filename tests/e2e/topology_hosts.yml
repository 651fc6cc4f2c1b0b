---
# For LAB_MORE_HOSTS: adds a gateway pair to the four clusters. The brokers run Debian 12, whose RabbitMQ has both quorum and mirrored queues.
all:
  children:
    rabbitmq:
      hosts:
        rabbitmq-1: {lab_release: bookworm}
        rabbitmq-2.lab.sutazai.internal: {lab_release: bookworm}
        rabbitmq-3: {lab_release: bookworm}
    gateways:
      hosts:
        gateway-1:
          lab_address_index: 64
          gateway_routes: &routes # a host variable, to override the routes to Fabio
            upstreams:
              - name: status
                hosts: [{address: 127.0.0.1, port: 9901}]
            services:
              - name: status
                upstreams: [{name: status}]
                active_check: {path: /ready}
            routes:
              - {name: status, service: status, path: /ready, path_match: exact, methods: [GET]}
        gateway-2: {lab_address_index: 65, gateway_routes: *routes}

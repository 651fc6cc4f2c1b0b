---
platforms:
  - name: molecule-application-proxy-1
    groups: [prepare_base, prepare_pki, prepare_rabbitmq, rabbitmq, converge]
provisioner:
  inventory:
    group_vars:
      converge:
        application_proxy_applications:
          - name: shop
            network: {gateway: 127.0.0.2}
            stores:
              rabbitmq: {port: 5672, client_user: guest, client_password: guest, client_vhost: /, user: app-shop, vhost: app-shop, password: "0123abcd"}

---
platforms:
  - name: molecule-application-redis-1
    groups: [prepare_base, prepare_pki, application_redis, converge]
  - name: molecule-application-redis-2
    groups: [prepare_base, prepare_pki, application_redis, converge]
  - name: molecule-application-redis-3
    groups: [prepare_base, prepare_pki, application_redis, converge]
provisioner:
  inventory:
    group_vars:
      converge:
        application_redis_applications:
          - name: shop
            state: present
            delete_data: false
            settings: {}
            stores:
              redis: {server_port: 16417, password: example-only-password, client_password: "", arguments: []}

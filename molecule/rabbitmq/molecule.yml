---
# A cluster of three nodes, without Consul.
platforms:
  - name: molecule-rabbitmq-1
    groups: [prepare_base, prepare_pki, rabbitmq]
  - name: molecule-rabbitmq-2
    groups: [prepare_base, prepare_pki, rabbitmq]
  - name: molecule-rabbitmq-3
    groups: [prepare_base, prepare_pki, rabbitmq]
provisioner:
  env:
    MOLECULE_TESTS: rabbitmq

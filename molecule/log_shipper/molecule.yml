---
platforms:
  - name: molecule-log-shipper-1
    groups: [prepare_base, prepare_pki, prepare_consul, prepare_victorialogs, consul_servers, logs, converge]
provisioner:
  inventory:
    group_vars:
      logs: {victorialogs_password: "{{ prometheus_password }}"}

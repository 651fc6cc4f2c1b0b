---
platforms:
  - name: molecule-victorialogs-1
    groups: [prepare_base, prepare_pki, prepare_consul, consul_servers, logs, converge]
provisioner:
  inventory:
    group_vars:
      logs: {victorialogs_password: "{{ prometheus_password }}"}

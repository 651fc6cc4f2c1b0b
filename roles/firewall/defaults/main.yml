---
firewall_enabled: false
firewall_ssh_sources: [0.0.0.0/0, "::/0"]
firewall_ssh_ports: ["{{ ansible_port | default(22, true) }}"]
firewall_edge_clients: [0.0.0.0/0, "::/0"]
firewall_data_clients: []
firewall_operators: []
firewall_trusted_sources: []
firewall_extra_rules: []
firewall_agent_egress: []
firewall_host_addresses: []
firewall_rollback_seconds: 60

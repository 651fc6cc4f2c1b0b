---
# HAProxy and the virtual IP address (docs/lookup/gateway.md).

# A certificate that clients trust. Its key must be in edge.key, next to it. Defaults to the host's certificate from the internal CA.
# haproxy_tls_cert_file: /etc/ssl/company/edge.pem
# The public URL that matches this certificate. The smoke test at the end of the site playbook uses it.
# platform_edge_url: https://agents.example.com

# haproxy_client_requests_per_second: 100
# keepalived_virtual_router_id: 51 # must be unique among the VRRP groups on the network

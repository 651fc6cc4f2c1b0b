---
# HAProxy and the virtual IP address (docs/lookup/gateway.md).

# A certificate that clients trust. Its key must be in edge.key, next to it. Defaults to the host's certificate from the internal CA.
# haproxy_tls_cert_file: /etc/ssl/company/edge.pem
# The public URL that matches this certificate. The smoke test at the end of the site playbook uses it.
# platform_edge_url: https://agents.example.com

# haproxy_proxy_protocol_sources: [10.20.0.200] # the provider's load balancer, if it sends the PROXY protocol
# haproxy_client_requests_per_second: 100
# keepalived_virtual_router_id: 51 # must be unique among the VRRP groups on the network

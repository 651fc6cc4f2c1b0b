---
# Runs after the Swarm has moved the host's containers, which are the proxy's only clients.
- name: Stop the store proxy
  sutazai.platform.clustered_service:
    name: sutazai-guard-applications
    state: stopped

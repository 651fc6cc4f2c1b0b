---
# Hosts that serve the agent image, which the site playbook builds and publishes (docs/run/workers.md).

# registry_memory_max_bytes: 536870912

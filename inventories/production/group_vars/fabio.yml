---
# Hosts that route requests to the agents (docs/lookup/gateway.md#fabio).

# fabio_version: 1.7.3

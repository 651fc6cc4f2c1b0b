---
minor_changes:
  - neo4j - three hosts with the enterprise edition are a cluster. It hasn't run with that edition's server.

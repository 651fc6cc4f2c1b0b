---
minor_changes:
  - neo4j - three hosts with the enterprise edition are a cluster. It hasn't run with that edition's server.
  - neo4j - ``rotate_secrets.yml`` restarts the members of a cluster in turn, so that they read new certificates.

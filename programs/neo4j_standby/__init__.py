"""Runs Neo4j Community Edition as a primary and a standby. See docs/lookup/optional-components.md#neo4j. Uses only the standard library."""

"""Runs Neo4j Community Edition as a primary and a standby. See docs/neo4j.md. Uses only the standard library."""

"""Agent memory: text passages and their embeddings, in PostgreSQL or in sharded Chroma servers."""

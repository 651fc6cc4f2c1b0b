---
__patroni_postgresql_version: "17"
__patroni_version: "4.0"
__patroni_packages: [postgresql-17, patroni, python3-consul, python3-psycopg2]
__patroni_pgvector_packages: [postgresql-17-pgvector]

---
__patroni_postgresql_version: "15"
__patroni_version: "3.0"
__patroni_packages: [postgresql-15, patroni, python3-consul, python3-psycopg2]
__patroni_pgvector_packages: []

---
- name: Form the PostgreSQL cluster
  hosts: postgresql
  become: true
  roles:
    - sutazai.platform.patroni
    - sutazai.platform.pgbouncer

- name: Set up WAL archiving and backups
  hosts: postgresql:backup
  become: true
  roles:
    - sutazai.platform.pgbackrest

---
platforms:
  - name: molecule-consul-1
    groups: [prepare_base, prepare_pki, prepare_consul, consul_servers]
  - name: molecule-postgresql-1
    groups: [prepare_base, prepare_pki, prepare_consul, postgresql, prepare_patroni, converge]
provisioner:
  playbooks:
    converge: ${MOLECULE_PROJECT_DIRECTORY}/tests/e2e/application_postgresql.yml
  inventory:
    group_vars:
      all:
        applications:
          - name: shop
            services:
              api: {image: "python:3.13-slim"}
              postgres: {image: "postgres:17", environment: {POSTGRES_USER: acme, POSTGRES_PASSWORD: example-only}}

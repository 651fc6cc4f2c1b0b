---
# Two applications with the same store names and credentials. The agent image serves as a stock Python image, because the lab reaches no public registry.
applications:
  - name: shop
    compose_file: files/applications/compose.yml
    variables:
      PYTHON_IMAGE: &python "registry.service.consul:5000/{{ lookup('sutazai.platform.agent_image') }}"
      DB_PASSWORD: example-only
      RELEASE: "{{ lab_shop_release | default(1) }}"
    routes:
      planner: {authentication: own}
  - name: blog
    replicate_volumes: true
    volumes: {uploads: {}}
    allow: {controller_paths: [files]}
    services:
      api:
        image: *python
        command: python /srv/api.py
        environment: {DATABASE_URL: "postgresql://acme:example-only@postgres/acme"}
        ports: [8080]
        volumes: ["../files/applications/api:/srv:ro", "uploads:/var/tmp"]
      postgres:
        image: postgres:16
        environment: {POSTGRES_USER: acme, POSTGRES_PASSWORD: example-only}
      redis: {image: "redis:7"}
      rabbitmq: {image: "rabbitmq:3"}

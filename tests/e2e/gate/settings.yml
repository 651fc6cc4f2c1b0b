---
# The gate's additions to a new inventory. The agent image serves as a stock Python image, because the lab reaches no public registry.
gate_partner_key: "0000000000000000000000000000000000000000000000000000000000000000" # replaced before the installation
gate_release: first
agent_consumer_limits:
  - {name: app-shop, token_budget: 1000000}
applications:
  - name: shop
    replicate_volumes: true
    volumes: {uploads: {}}
    allow: {controller_paths: [files]}
    services:
      api:
        image: "registry.service.consul:5000/{{ lookup('sutazai.platform.agent_image') }}"
        command: python /srv/api.py
        environment: {DATABASE_URL: "postgresql://acme:example-only@postgres/acme", RELEASE: "{{ gate_release }}"}
        ports: [8080]
        volumes: ["../files/applications/api:/srv:ro", "uploads:/var/tmp"]
        deploy: {replicas: 2}
      postgres:
        image: postgres:16
        environment: {POSTGRES_USER: acme, POSTGRES_PASSWORD: example-only}
      redis: {image: "redis:7"}
      rabbitmq: {image: "rabbitmq:3"}
      ollama: {image: ollama/ollama}

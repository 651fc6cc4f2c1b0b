---
# Added to examples/durable_jobs/compose.yml. The lab reaches no public registry, so the worker's libraries are mounted.
services:
  worker:
    image: ${PYTHON_IMAGE}
    working_dir: /srv
    environment: {MODEL_URL: "http://receiver:8080/model", PYTHONPATH: /libraries}
    volumes: ["./worker.py:/srv/worker.py:ro", "./libraries:/libraries:ro"]
  receiver:
    image: ${PYTHON_IMAGE}
    command: python /srv/services.py
    init: true
    environment: {DATABASE_URL: "postgresql://jobs:${DB_PASSWORD}@postgres/receiver"}
    ports: [8080]
    volumes: ["./services.py:/srv/services.py:ro"]
    deploy: {replicas: 3}
  postgres:
    volumes: ["./init.sql:/docker-entrypoint-initdb.d/init.sql:ro"]

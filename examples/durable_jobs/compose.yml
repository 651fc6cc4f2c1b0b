---
# Agent jobs that continue after the loss of a host. See "Durable jobs" in docs/run/stores.md.
services:
  worker:
    build: .
    command: python -m uvicorn worker:app --host 0.0.0.0 --port 8080
    environment:
      DATABASE_URL: postgresql://jobs:${DB_PASSWORD}@postgres/jobs
      MODEL: ${MODEL}
      MODEL_URL: http://ollama:11434/api/generate
      RECEIVER_URL: ${RECEIVER_URL}
    init: true # without it, running jobs delay a stop
    ports: [8080]
    healthcheck:
      test: [CMD, python, -c, "import socket; socket.create_connection(('127.0.0.1', 8080))"]
      interval: 15s
      start_period: 2m
    deploy:
      replicas: 3
      # Two containers in one slot would run the same jobs.
      update_config: {order: stop-first}
      rollback_config: {order: stop-first}
  postgres:
    image: postgres:17
    environment: {POSTGRES_USER: jobs, POSTGRES_PASSWORD: "${DB_PASSWORD}"}
  ollama:
    image: ollama/ollama

---
# The application `shop` of the three-host lab. Like a file for one Docker host, it starts its own stores.
services:
  api:
    image: ${PYTHON_IMAGE}
    volumes: &source ["./api:/srv:ro"]
    command: python /srv/api.py
    container_name: shop-backend
    restart: unless-stopped
    environment:
      DATABASE_URL: postgresql://acme:${DB_PASSWORD}@postgres:5432/acme?sslmode=disable
      RELEASE: ${RELEASE:-1}
      PRICE_FORMAT: "$$%.2f {{ as it is }}"
    ports: ["12010:8080"]
    depends_on:
      migrate: {condition: service_completed_successfully}
      postgres: {condition: service_healthy}
    deploy: {replicas: 2}
  migrate:
    image: ${PYTHON_IMAGE}
    volumes: *source
    command: [python, /srv/migrate.py]
    environment:
      DATABASE_URL: postgresql://acme:${DB_PASSWORD}@postgres/acme
  worker:
    image: ${PYTHON_IMAGE}
    volumes: *source
    command: python -m celery --app tasks worker --pool solo --without-gossip --without-mingle
    working_dir: /srv
    restart: always
  planner:
    image: ${PYTHON_IMAGE}
    command: python main.py
    working_dir: /app
    environment: {ROLE: plans, BACKEND: "http://shop-backend:8080"}
    ports: ["12001:8080"]
    volumes: [./agent:/app, scratch:/scratch]

  postgres:
    image: postgres:16-alpine
    environment: {POSTGRES_USER: acme, POSTGRES_PASSWORD: "${DB_PASSWORD}"}
    healthcheck: {test: pg_isready}
    volumes: [tables:/var/lib/postgresql/data, ./init.sql:/docker-entrypoint-initdb.d/init.sql]
  redis:
    image: redis:7-alpine
  rabbitmq:
    image: rabbitmq:3-management
  ollama:
    image: ollama/ollama

volumes:
  scratch:
  tables:

FROM python:3.13-slim
RUN pip install --no-cache-dir dbos==3.9.0 fastapi==0.165.0 httpx==0.28.1 uvicorn==0.54.0
WORKDIR /srv
COPY worker.py .
USER 65534

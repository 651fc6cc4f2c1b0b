"""The old platform's API and worker: FastAPI and Celery with their defaults."""

import json
import os
import urllib.request
from typing import Any

from celery import Celery
from fastapi import FastAPI

celery = Celery(__name__, broker=os.environ["PLAIN_BROKER"], backend=os.environ["PLAIN_REDIS"])
http = FastAPI()


@celery.task  # type: ignore[untyped-decorator]  # Celery ships no types
def chat(body: dict[str, Any]) -> Any:
    port, data = os.environ["PLAIN_MODEL_PORT"], json.dumps(body).encode()
    with urllib.request.urlopen(f"http://127.0.0.1:{port}/v1/chat/completions", data, timeout=15) as response:
        return json.load(response)


@http.post("/v1/chat/completions")
def post_chat(body: dict[str, Any]) -> Any:
    return chat.delay(body).get(timeout=15)

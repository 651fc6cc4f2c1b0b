"""What people set up instead of the platform: FastAPI and Celery with their defaults. benchmarks/capacity/plain.py runs it."""

import os

from celery import Celery
from fastapi import FastAPI
from pydantic import BaseModel

celery = Celery(__name__, broker=os.environ["PLAIN_BROKER"], backend=os.environ["PLAIN_REDIS"])
http = FastAPI()


class Task(BaseModel):
    tenant_id: int
    agent_id: str
    prompt: str


@celery.task  # type: ignore[untyped-decorator]  # Celery ships no types
def infer(prompt: str) -> str:
    return prompt


@http.post("/v1/tasks")
def post_task(task: Task) -> dict[str, str]:
    return {"output": infer.delay(task.prompt).get(timeout=9)}

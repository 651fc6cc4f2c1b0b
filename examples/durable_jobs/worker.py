"""Sends a job's prompts to a model, and each response to a receiver. DBOS records every finished step in PostgreSQL."""

import json
import os
from typing import Any
from uuid import UUID

import httpx
from dbos import DBOS, SetWorkflowID
from fastapi import FastAPI, HTTPException

client = httpx.Client(timeout=httpx.Timeout(120, connect=5))


@DBOS.step(retries_allowed=True, max_attempts=60, max_interval_seconds=10)
def post(url: str, body: dict[str, Any]) -> str:
    """An interrupted step runs again with the same key, so the receiver can recognise the repetition."""
    response = client.post(url, json=body, headers={"Idempotency-Key": f"{DBOS.workflow_id}-{DBOS.step_id}"})
    if not response.is_success:
        raise RuntimeError(f"{response.url.host} returned {response.status_code}")
    return str(response.text)


@DBOS.workflow()
def job(prompts: list[str]) -> None:
    """After a crash, this function starts again and gets the recorded results. Keep I/O and randomness in steps."""
    for prompt in prompts:
        generated = post(os.environ["MODEL_URL"], {"model": os.environ["MODEL"], "prompt": prompt, "stream": False})
        post(os.environ["RECEIVER_URL"], {"prompt": prompt, "response": json.loads(generated)["response"]})


DBOS(
    config={
        "name": "jobs",
        "system_database_url": os.environ["DATABASE_URL"],
        "sys_db_pool_size": 5,
        # A replacement container has the same slot, and resumes that slot's jobs of the same version.
        "executor_id": os.environ["SUTAZAI_SLOT"],
        "application_version": "1",
    }
)
DBOS.launch()
DBOS.register_queue("jobs", worker_concurrency=10)
app = FastAPI()


@app.put("/jobs/{job_id}", status_code=202)
def submit(job_id: UUID, prompts: list[str]) -> None:
    """The client chooses the ID, so a repeated request creates no second job."""
    with SetWorkflowID(str(job_id)):
        DBOS.enqueue_workflow("jobs", job, prompts)


@app.get("/jobs/{job_id}")
def status(job_id: UUID) -> dict[str, Any]:
    if not (found := DBOS.get_workflow_status(str(job_id))):
        raise HTTPException(404)
    return {"status": found.status, "slot": found.executor_id, "attempts": found.recovery_attempts}

"""Vectors by OpenAI's API, and the description of the whole API."""

from __future__ import annotations

import hashlib
import json

import pytest
from test_agent_http import Recorded, ask

from sutazai_runtime.agent.service import LocalService
from sutazai_runtime.clients.inference import EchoBackend
from sutazai_runtime.schemas.embedding import EmbeddingRequest, packed, unpacked
from sutazai_runtime.worker.tasks import request_of

PATH = "/v1/embeddings"


def vector_of(text):
    return [byte / 255 for byte in hashlib.sha256(text.encode()).digest()]


def test_each_text_has_its_vector_in_the_form_that_is_asked_for():
    service = LocalService(EchoBackend(), 1, 9)
    answer = ask(service, path=PATH, json={"model": "default", "input": ["one", "two words"]}).json()
    assert [each["index"] for each in answer["data"]] == [0, 1]
    for each, text in zip(answer["data"], ("one", "two words"), strict=True):
        assert each["embedding"] == pytest.approx(vector_of(text), abs=1e-6)
    assert answer["usage"]["total_tokens"] == 3
    answer = ask(service, path=PATH, json={"input": "one", "encoding_format": "base64"}).json()
    assert unpacked(answer["data"][0]["embedding"]) == pytest.approx(vector_of("one"), abs=1e-6)


@pytest.mark.parametrize(
    ("changes", "status", "says"),
    [
        ({"input": []}, 400, "input"),
        ({"input": [[1, 2]]}, 400, "check_embedding_ctx_length"),
        ({"input": [1, 2]}, 400, "token IDs"),
        ({"dimensions": 0}, 400, "dimensions"),
        ({"model": "other"}, 404, "model 'other' does not exist"),
    ],
)
def test_what_cannot_be_done_is_refused(changes, status, says):
    service = Recorded()
    answer = ask(service, path=PATH, json={"input": "one", **changes})
    assert answer.status_code == status and says in answer.json()["error"]["message"]
    assert not service.submitted


def test_a_queue_brings_what_was_put_into_it():
    asked = EmbeddingRequest(tenant_id=1, agent_id="a", prompt="one", texts=("one", "two"))
    found = request_of(json.loads(asked.model_dump_json(exclude={"task_id"})))
    assert found == asked
    assert found.digest() != EmbeddingRequest(tenant_id=1, agent_id="a", prompt="one", texts=("one",)).digest()
    assert unpacked(packed([0.5, -1.0])) == [0.5, -1.0]


def test_the_api_describes_itself():
    found = ask(Recorded(), "GET", "/v1/openapi.json").json()
    assert set(found["paths"]) == {
        "/v1/tasks",
        "/v1/tasks/{task_id}",
        "/v1/chat/completions",
        "/v1/embeddings",
        "/v1/completions",
        "/v1/responses",
        "/v1/messages",
        "/v1/models",
        "/v1/models/{model}",
        "/v1/memory/passages",
        "/v1/memory/search",
        "/v1/memory/forget",
        "/v1/erasures",
    }
    text = json.dumps(found)
    for path in set(found["paths"]) - {"/v1/tasks/{task_id}", "/v1/models", "/v1/models/{model}"}:
        reference = found["paths"][path]["post"]["requestBody"]["content"]["application/json"]["schema"]["$ref"]
        assert "properties" in found["components"]["schemas"][reference.rpartition("/")[2]]
    named = {each.split('"')[0] for each in text.split("#/components/schemas/")[1:]}
    assert named <= set(found["components"]["schemas"])

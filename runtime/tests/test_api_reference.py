"""docs/lookup/api.md and /v1/openapi.json describe every route of the agent."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
from test_agent_history import Kept
from test_agent_http import Recorded, ask

from sutazai_runtime.agent import tasks_pb2
from sutazai_runtime.agent.http import Health, create_http
from sutazai_runtime.agent.model_api import routes
from sutazai_runtime.agent.model_api.ollama import bodies
from sutazai_runtime.agent.rpc_access import CODES
from sutazai_runtime.agent.settings import AgentSettings
from sutazai_runtime.schemas.erasure import Scope
from sutazai_runtime.schemas.memory import ForgetRequest, RecallRequest, SearchRequest, StoreRequest

PAGE = (Path(__file__).resolve().parents[2] / "docs/lookup/api.md").read_text(encoding="utf-8")


class Forgetting(Recorded):
    async def forget(self, tenant, task_ids):
        raise AssertionError("these tests delete nothing")


APP = create_http(AgentSettings(), Forgetting(), Health(), "echo", Kept())
ROUTES = sorted(f"{method} {route.path_format}" for route in APP.routes for method in route.methods)
BODIES = {
    "/v1/tasks": RecallRequest,
    **routes.BODIES,
    "/v1/ollama/api/chat": bodies.OllamaChatBody,
    "/v1/ollama/api/generate": bodies.OllamaGenerateBody,
    "/v1/ollama/api/embed": bodies.OllamaEmbedBody,
    "/v1/ollama/api/embeddings": bodies.OllamaEmbeddingsBody,
    "/v1/ollama/api/show": bodies.NamedBody,
    "/v1/ollama/api/pull": bodies.NamedBody,
    "/v1/memory/passages": StoreRequest,
    "/v1/memory/search": SearchRequest,
    "/v1/memory/forget": ForgetRequest,
    "/v1/erasures": Scope,
}


def test_the_overview_lists_exactly_the_agents_routes():
    assert sorted(re.findall(r"^\| `([A-Z]+ /\S*)` \| \[", PAGE, re.M)) == ROUTES


@pytest.mark.parametrize("route", ROUTES)
def test_a_route_has_a_section_with_a_curl_example(route):
    (section,) = [text for text in re.split(r"^#+ .*\n\n", PAGE, flags=re.M) if text.startswith(f"`{route}` ")]
    assert re.search(rf"^curl .*{re.escape(route.split()[1].partition('{')[0])}", section, re.M)


def test_the_example_bodies_are_valid():
    examples = re.findall(r"\$PLATFORM_URL(/\S+)\" \\\n(?:  -H .*\n)*  -d '(.*)'$", PAGE, re.M)
    assert {path for path, _ in examples} == {route.split()[1] for route in ROUTES if route.startswith("POST")}
    for path, body in examples:
        BODIES[path].model_validate(json.loads(body.replace("'\"$TASK_ID\"'", "0" * 32)))


def test_the_grpc_methods_and_status_codes_are_listed():
    methods = [method.name for method in tasks_pb2.DESCRIPTOR.services_by_name["Tasks"].methods]
    rows = [f"| `{name}` |" for name in methods] + [f"| `{code.name}` | {http} |" for http, code in CODES.items()]
    assert [row for row in rows if row not in PAGE] == []
    assert len(re.findall(r"^\| `[A-Z_]+` \| \d+ \|$", PAGE, re.MULTILINE)) == len(CODES)


def test_every_openapi_operation_has_a_description():
    paths = ask(Recorded(), "GET", "/v1/openapi.json").json()["paths"]
    assert paths
    assert [path for path, methods in paths.items() for each in methods.values() if not each.get("description")] == []

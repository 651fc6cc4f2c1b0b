"""Each limit is enforced at its value, and the runtime, the role and the manual state the same values."""

from __future__ import annotations

import asyncio
import json
import re
from pathlib import Path

import pytest
import uvicorn
import yaml
from hypothesis import given, settings
from hypothesis import strategies as st
from in_process import InProcessAgent
from limit_cases import CASES, CHAT, DEFAULTS, EMBEDDINGS, MESSAGE, TASKS, WHOSE, chat, post
from uvicorn.server import ServerState

from sutazai_runtime.agent import parsing
from sutazai_runtime.agent.admission import AdmissionSettings
from sutazai_runtime.agent.body import has_more_values
from sutazai_runtime.agent.protocol import MAX_HEAD_BYTES, LimitedProtocol
from sutazai_runtime.agent.settings import AgentSettings, Limits
from sutazai_runtime.schemas.embedding import unpacked

CHECKOUT = Path(__file__).resolve().parents[2]
PAGE = (CHECKOUT / "docs/run/workers.md").read_text(encoding="utf-8")
AGENT = InProcessAgent()


def role_file(name):
    return yaml.load((CHECKOUT / "roles/agent" / name).read_text(encoding="utf-8"), yaml.CSafeLoader)


def message_of(response):
    body = response.json()
    return body["error"]["message"] if "error" in body else body["detail"]


def test_the_role_and_the_manual_have_the_runtimes_limits():
    expected = {f"agent_{name}": value for name, value in DEFAULTS.model_dump().items()}
    documented = {name: int(value) for name, value in re.findall(r"^\| `(agent_\w+)` \| (\d+) \|", PAGE, re.M)}
    per_tenant = AdmissionSettings.model_construct().unfinished_per_tenant
    assert documented == {**expected, "agent_limits_unfinished_per_tenant": per_tenant}
    defaults = role_file("defaults/main.yml")
    assert {name: defaults.get(name) for name in documented} == documented
    options = role_file("meta/argument_specs.yml")["argument_specs"]["main"]["options"]
    assert {options[name]["type"] for name in expected} == {"int"}
    environment = role_file("vars/main.yml")["__agent_common_environment"]
    for name in expected:
        assert environment[f"SUTAZAI_{name.upper()}"] == f"{{{{ {name} | string }}}}"


def test_the_manual_has_the_fixed_limits():
    fixed = {case.name: case.limit for case in CASES if not case.setting}
    fixed |= {"Bytes of the request line and all headers": MAX_HEAD_BYTES, "Errors in a response": parsing.MAX_ERRORS}
    assert [name for name, limit in fixed.items() if f"| {name} | {limit} |" not in PAGE] == []


def test_each_limit_has_a_case():
    # A page that reaches this limit ends early, which the history's tests check.
    assert {case.setting for case in CASES if case.setting} == set(Limits.model_fields) - {"max_history_page_bytes"}


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.name)
def test_a_request_is_served_at_the_limit_and_rejected_above_it(case):
    assert AGENT.send(**case.request(case.limit)).status_code == 200
    response = AGENT.send(**case.request(case.limit + 1))
    assert response.status_code == case.refusal
    assert re.search(f"{case.limit}|64 bits", message_of(response))
    assert not AGENT.service.submitted


@pytest.mark.parametrize("case", [case for case in CASES if case.setting], ids=lambda case: case.name)
def test_a_limit_is_taken_from_the_environment(case, monkeypatch):
    monkeypatch.setenv(f"SUTAZAI_AGENT_{case.setting.upper()}", str(case.limit - 1))
    assert InProcessAgent().send(**case.request(case.limit)).status_code == case.refusal


@pytest.mark.parametrize("setting", ["max_passages", "max_search_results"])
def test_a_limit_cannot_exceed_what_workers_accept(setting):
    with pytest.raises(ValueError, match=setting):
        AgentSettings(**{setting: getattr(DEFAULTS, setting) + 1})


def test_a_body_of_many_tiny_values_is_rejected_without_parsing_it(monkeypatch):
    request = chat(messages=[{}] * 349_000)
    with monkeypatch.context() as patched:
        patched.delattr(json, "loads")
        response = AGENT.send(**request)
    assert (response.status_code, "50000 JSON values" in message_of(response)) == (413, True)


def count(value):
    items = value.values() if isinstance(value, dict) else value if isinstance(value, list) else ()
    return 1 + sum(map(count, items))


TRICKY = st.text('[]{},:"\\ a')


@settings(derandomize=True, database=None)
@given(
    st.recursive(TRICKY | st.none(), lambda inner: st.lists(inner) | st.dictionaries(TRICKY, inner), max_leaves=8),
    st.booleans(),
)
def test_values_are_counted_exactly(value, spaced):
    text = json.dumps(value).replace("[]", "[ ]") if spaced else json.dumps(value, separators=(",", ":"))
    assert has_more_values(text, count(value) - 1)
    assert not has_more_values(text, count(value))


def test_only_a_few_errors_are_reported():
    unknown = {f"{number}{'x' * 500}": 0 for number in range(1000)}
    response = AGENT.send(**post(TASKS, unknown))
    assert len(response.json()["errors"]) == parsing.MAX_ERRORS
    assert len(response.content) < 2000
    assert "messages.1" not in message_of(AGENT.send(**chat(messages=[{}] * 2000)))


def passages(*items):
    return post("/v1/memory/passages", {**WHOSE, "passages": items})


@pytest.mark.parametrize(
    ("sent", "status", "message"),
    [
        (post(TASKS, {**WHOSE, "prompt": "a\0b"}), 422, "prompt: Input should not contain the character U+0000"),
        (chat(messages=[{"role": "system", "content": "\ud800"}, MESSAGE]), 400, "messages.0.content: "),
        (chat(ignored={"a\0": 1}), 400, r"ignored.a\x00: "),
        (chat(temperature=float("nan")), 400, "temperature: Input should be a finite number"),
        (chat(top_p="nan"), 400, "top_p: "),
        (chat(seed="9" * 30), 400, "seed: "),
        (chat(stop=""), 400, "stop."),
        (chat(messages=[MESSAGE, {"role": "user"}]), 400, "messages.1: "),
        (post(EMBEDDINGS, {"input": ["a", ""]}), 400, "input.1: "),
        ({**chat(), "content": b"9" * 5000}, 400, "a number that does not fit into 64 bits"),
        ({**chat(), "content": b"[" * 40_000}, 400, "nested deeper than the limit of 64 levels"),
        ({**chat(), "headers": {"X-Tenant-Id": "9" * 1000}}, 400, "x-tenant-id must be a number"),
        ({**chat(), "headers": [("X-Tenant-Id", "1"), ("X-Tenant-Id", "2")]}, 400, "more than once"),
        ({"method": "DELETE", "url": "/v1/history?tenant_id=1&agent_id=a&agent_id=b"}, 422, "more than once"),
        (passages({"id": "a", "text": "1"}, {"id": "a", "text": "2"}), 422, "passages.1.id: The ID is already used"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_an_invalid_value_is_named_and_nothing_is_queued(sent, status, message):
    response = AGENT.send(**sent)
    assert (response.status_code, AGENT.service.submitted) == (status, [])
    assert message in message_of(response)


def test_a_complete_surrogate_pair_is_valid():
    assert AGENT.send(**post(TASKS, {**WHOSE, "prompt": "🙂"})).json()["output"] == "🙂"


def test_a_repeated_text_without_an_id_has_an_id_at_each_position():
    first, second, third = AGENT.send(**passages({"text": "a"}, {"text": "a"}, {"text": "b"})).json()["ids"]
    assert first == second != third


def test_embeddings_that_span_several_chunks_keep_their_order():
    response = AGENT.send(**post(EMBEDDINGS, {"input": [str(number) for number in range(40)]}))
    expected = list(enumerate(map(unpacked, AGENT.service.answer["vectors"])))
    assert [(each["index"], each["embedding"]) for each in response.json()["data"]] == expected


def statuses(*requests):
    """Sends raw requests over one connection to a server with the agent's protocol."""

    async def run():
        config = uvicorn.Config(AGENT.app, log_config=None, lifespan="off")
        loop = asyncio.get_running_loop()
        async with await loop.create_server(lambda: LimitedProtocol(config, ServerState(), {}), "127.0.0.1") as server:
            reader, writer = await asyncio.open_connection(*server.sockets[0].getsockname())
            found = []
            for request in requests:
                writer.write(request)
                head = await reader.readuntil(b"\r\n\r\n")
                json.loads(await reader.readexactly(int(re.search(rb"content-length: (\d+)", head)[1])))
                found.append(int(head.split()[1]))
            writer.close()
            return found

    return asyncio.run(run())


def test_the_request_line_and_headers_are_limited_for_each_request():
    def get(size):
        return b"GET /health HTTP/1.1\r\nHost: agent\r\nPadding: ".ljust(size - 4, b"a") + b"\r\n\r\n"

    body = post(CHAT, {"messages": [MESSAGE]}, 10 * MAX_HEAD_BYTES)["content"]
    large = b"POST %b HTTP/1.1\r\nHost: agent\r\nContent-Length: %d\r\n\r\n%b" % (CHAT.encode(), len(body), body)
    assert statuses(get(MAX_HEAD_BYTES), large, get(MAX_HEAD_BYTES), get(MAX_HEAD_BYTES + 1)) == [200, 200, 200, 431]


def test_the_trailers_of_a_chunked_body_are_limited():
    head = b"POST /v1/tasks HTTP/1.1\r\nHost: agent\r\nTransfer-Encoding: chunked\r\n\r\n0\r\nPadding: "
    assert statuses(head.ljust(2 * MAX_HEAD_BYTES, b"a")) == [431]

"""Which failures are the client's mistake, and the status that the agent returns for them."""

from __future__ import annotations

from http import HTTPStatus

import pytest
from limit_cases import EMBEDDINGS, TASKS, WHOSE, chat, post
from test_agent_http import Recorded, ask

from sutazai_runtime.agent.handling import Busy
from sutazai_runtime.clients.models import servers
from sutazai_runtime.clients.models.servers import error_for
from sutazai_runtime.core.errors import InvalidRequest, Refused, TooLong, Unavailable, client_error_of, reason_of


def failure(error, **more):
    return {"status": "failed", "reason": reason_of(error), **more}


@pytest.mark.parametrize(
    ("status", "text", "path", "kind"),
    [
        (400, "the input length exceeds the context length", "/api/chat", TooLong),
        (400, "input exceeds maximum context length and cannot be truncated further", "/api/embed", TooLong),
        (400, "invalid options", "/api/chat", InvalidRequest),
        (413, "", "/api/embed", InvalidRequest),
        (500, "Failed to create new sequence: no input provided", "/api/generate", InvalidRequest),
        (400, '"minilm" does not support chat', "/api/chat", Refused),
        (400, "do embedding request: EOF", "/api/embed", Refused),
        (401, "", "/api/chat", Refused),
        (403, "", "/api/chat", Refused),
        (404, "model 'm' not found", "/api/chat", Refused),
        (408, "", "/api/chat", Unavailable),
        (429, "", "/api/chat", servers.Busy),
        (429, '{"code": "insufficient_quota"}', "/chat/completions", Unavailable),
        (503, "server busy", "/api/chat", servers.Busy),
    ],
)
def test_a_model_servers_error_is_classified(status, text, path, kind):
    error = error_for(status, text, path)
    assert type(error) is kind
    assert (client_error_of(failure(error)) is not None) == issubclass(kind, InvalidRequest)


def test_a_subclass_is_recognised_in_a_result():
    class UnknownLanguage(InvalidRequest):
        pass

    assert str(client_error_of(failure(UnknownLanguage("Latin: not supported")))) == "Latin: not supported"
    assert client_error_of({"status": "done", "reason": "TooLong: x"}) is None


@pytest.mark.parametrize(
    ("answer", "statuses", "code"),
    [
        (failure(TooLong("too long")), [422, 400, 400], "context_length_exceeded"),
        (failure(InvalidRequest("invalid options")), [422, 400, 400], "invalid_request"),
        (failure(Refused("erased"), erased=True), [410, 410, 410], None),
        (failure(Refused("no such model")), [502, 502, 502], None),
    ],
)
def test_only_the_platforms_own_failure_is_a_5xx(answer, statuses, code):
    requests = (post(TASKS, {**WHOSE, "prompt": "a"}), chat(), post(EMBEDDINGS, {"input": "a"}))
    responses = [ask(Recorded(answer), path=each["url"], content=each["content"]) for each in requests]
    assert [response.status_code for response in responses] == statuses
    assert {response.json().get("error", response.json()).get("code") for response in responses} == {code}


@pytest.mark.parametrize("sent", [post("/v1/memory/forget", WHOSE), chat()], ids=["memory", "chat"])
def test_a_tenant_at_its_limit_may_retry(sent):
    service = Recorded(error=Busy(HTTPStatus.TOO_MANY_REQUESTS, "too many unfinished requests"))
    response = ask(service, path=sent["url"], content=sent["content"])
    assert (response.status_code, response.headers["retry-after"]) == (429, "1")
    assert "x-should-retry" not in response.headers

"""Conversations by OpenAI's API: what clients send, and answers that grow, with a real broker and a real Redis Cluster."""

from __future__ import annotations

import json
import uuid

import pytest
from servers_here import agent, environment, worker
from test_agent_http import Recorded, ask

from sutazai_runtime.agent.idempotency import Place, Reader
from sutazai_runtime.agent.service import LocalService, NotTaken, Overloaded
from sutazai_runtime.clients.inference import EchoBackend
from sutazai_runtime.clients.streaming import Diverged, Growing

CHAT = "/v1/chat/completions"
ASKED = {"model": "default", "messages": [{"role": "user", "content": "Why is it so?"}]}


def chunks(text):
    return [json.loads(line[6:]) for line in text.splitlines() if line.startswith("data: {")]


def error_of(response):
    return (chunks(response.text)[-1] if response.is_success else response.json())["error"]


def said(chunk):
    return chunk["choices"][0]["delta"].get("content", "") if chunk.get("choices") else ""


def test_a_conversation_is_gone_on_with():
    answer = ask(
        LocalService(EchoBackend(), 1, 9), path=CHAT, json={**ASKED, "temperature": 0, "logit_bias": {}}
    ).json()
    assert answer["choices"][0]["message"] == {"role": "assistant", "content": "Why is it so?"}
    assert (answer["object"], answer["usage"]["total_tokens"]) == ("chat.completion", 8)
    parts = [{"type": "text", "text": "a"}, {"type": "text", "text": "b"}]
    answer = ask(LocalService(EchoBackend(), 1, 9), path=CHAT, json={"messages": [{"role": "user", "content": parts}]})
    assert answer.json()["choices"][0]["message"]["content"] == "a\nb"
    models = ask(Recorded(), "GET", "/v1/models").json()
    assert [model["id"] for model in models["data"]] == ["default"]


@pytest.mark.parametrize(
    ("changes", "headers", "status", "says"),
    [
        ({"messages": []}, {}, 400, "messages"),
        ({"messages": [{"role": "user", "content": [{"type": "input_audio"}]}]}, {}, 400, "type"),
        ({"tools": [{}]}, {}, 400, "tools"),
        ({"n": 2}, {}, 400, "n:"),
        ({"model": "gpt-9"}, {}, 404, "model 'gpt-9' does not exist"),
        ({}, {"X-Tenant-Id": "mine"}, 400, "x-tenant-id"),
        ({}, {"X-Tenant-Id": "0"}, 400, "tenant_id"),
        ({"stream": True}, {"Last-Event-ID": "7"}, 400, "event_id of a streamed chunk"),
    ],
)
def test_what_cannot_be_done_is_refused_as_clients_know_it(changes, headers, status, says):
    service = Recorded()
    answer = ask(service, path=CHAT, json={**ASKED, **changes}, headers=headers)
    assert answer.status_code == status and says in answer.json()["error"]["message"]
    assert answer.headers["x-should-retry"] == "false" and not service.submitted


@pytest.mark.parametrize(("error", "status"), [(Overloaded("it is full"), 429), (NotTaken("it is away"), 503)])
def test_a_stream_that_is_not_taken_is_refused_before_it_begins(error, status):
    answer = ask(Recorded(error=error), path=CHAT, json={**ASKED, "stream": True})
    assert (answer.status_code, answer.headers["retry-after"]) == (status, "1")


@pytest.mark.parametrize(("path", "body"), [(CHAT, ASKED), ("/v1/embeddings", {"input": "Why?"})])
def test_a_request_that_is_repeated_is_the_same_task_and_nobody_elses(path, body):
    def task(key, tenant="1", edge=None):
        service = Recorded()
        headers = {"Idempotency-Key": key, "X-Tenant-Id": tenant, "X-Edge-Request-Id": str(edge or uuid.uuid4())}
        ask(service, path=path, json=body, headers=headers)
        return service.submitted[0]

    edge = uuid.uuid4()
    assert task("a") == task("a") and task("", edge=edge) == task("", edge=edge)
    assert len({each[0] for each in (task("a"), task("b"), task("a", "2"), task(""), task(""))}) == 5


def test_a_task_has_a_seed_of_its_own_unless_it_is_given_one():
    service = Recorded()
    for more in ({}, {}, {"seed": 0}):
        ask(service, path=CHAT, json={**ASKED, **more})
    one, other, given = (request.chat.options["seed"] for _id, request in service.submitted)
    assert one != other and given == 0


@pytest.mark.parametrize("read", range(8))
def test_a_client_gets_what_it_has_not_read_however_the_text_is_cut(read):
    first = Place(uuid.uuid4(), "0123abcd")
    reader = Reader(Place.of({"Last-Event-ID": str(first.after("Grüß 🙂!"[:read]))}))
    assert "".join(map(reader.unread, ["", "Grü", "", "ß", " 🙂!"])) == "Grüß 🙂!"[read:]
    assert reader.place == first.after("Grüß 🙂!")


@pytest.mark.parametrize("read", ["Why not", "Why is it so? And more"])
def test_a_stream_does_not_go_on_from_another_text(read):
    body = {**ASKED, "stream": True}
    begun = chunks(ask(LocalService(EchoBackend(), 1, 9), path=CHAT, json=body).text)[0]
    headers = {"Last-Event-ID": str(Place.of({"Last-Event-ID": begun["event_id"]}).after(read))}
    text = ask(LocalService(EchoBackend(), 1, 9), path=CHAT, json=body, headers=headers).text
    assert chunks(text)[-1]["error"]["code"] == "answer_changed"
    assert "[DONE]" not in text and not any(map(said, chunks(text)))


def test_a_broken_stream_goes_on_at_another_agent(topology, broker_settings, redis_settings, model_server, tmp_path):
    model_server.may_answer.clear()
    variables = environment(broker_settings, redis_settings, **model_server.variables)
    body = {**ASKED, "stream": True}
    with worker(tmp_path, variables, "inference"):
        with agent(tmp_path, variables) as one, one.http.stream("POST", CHAT, json=body) as answer:
            last = next(chunk for line in answer.iter_lines() for chunk in chunks(line) if said(chunk))
        text, headers = said(last), {"Last-Event-ID": last["event_id"]}
        with agent(tmp_path, variables) as other:
            refused = other.http.post(CHAT, json=body, headers={**headers, "X-Tenant-Id": "2"})
            assert refused.status_code == 400 and "belongs to a different request" in refused.text
            with other.http.stream("POST", CHAT, json=body, headers=headers) as answer:
                for line in filter(None, answer.iter_lines()):
                    text += "".join(map(said, chunks(line)))
                    if text == "Because it":
                        model_server.may_answer.set()
    assert (text, line) == ("Because it is so.", "data: [DONE]")
    assert len(model_server.prompts) == 1


def test_pieces_that_are_missing_come_twice_or_from_another_attempt():
    text = Growing()
    assert text.add("a", 1, "Be") and text.news() == "Be"
    assert text.add("a", 1, "Be") and text.news() == ""
    assert not text.add("a", 3, "se")
    text.replace(["a", "Be", "cau", "se"])
    assert text.news() == "cause"
    # The worker died; another one says the same so far.
    assert text.add("b", 1, "Bec") and text.news() == ""
    assert text.add("b", 2, "ause it") and text.news() == " it"
    assert text.news("Because it is.") == " is."
    assert text.add("c", 1, "No") is True
    with pytest.raises(Diverged):
        text.news()


def test_an_answer_is_read_while_it_grows(topology, broker_settings, redis_settings, model_server, tmp_path):
    model_server.may_answer.clear()
    variables = environment(broker_settings, redis_settings, **model_server.variables)
    body = {**ASKED, "stream": True, "stream_options": {"include_usage": True}}
    with worker(tmp_path, variables, "inference"), agent(tmp_path, variables) as running:
        with running.http.stream("POST", CHAT, json=body) as answer:
            assert answer.headers["content-type"].startswith("text/event-stream")
            text, lines = "", []
            for line in answer.iter_lines():
                lines.append(line)
                if line.startswith("data: {"):
                    text += said(json.loads(line[6:]))
                if text == "Because it":
                    model_server.may_answer.set()
        assert text == "Because it is so." and lines[-2] == "data: [DONE]"
        *_, last, counted = chunks("\n".join(lines))
        assert last["choices"][0]["finish_reason"] == "length" and counted["usage"]["completion_tokens"] == 4
        whole = running.http.post(CHAT, json=ASKED).json()
        assert whole["choices"][0]["message"]["content"] == "Because it is so."
        model_server.statuses[:] = [404]
        failed = running.http.post(CHAT, json=body)
        # If the first keepalive comment was due before the failure, the error is the stream's last event.
        assert "the model server returned 404" in error_of(failed)["message"] and "[DONE]" not in failed.text
        model_server.statuses[:] = [404]
        assert running.http.post(CHAT, json=ASKED).status_code == 502
        model_server.context = 5
        refused = running.http.post(CHAT, json=ASKED)
        assert (refused.status_code, refused.json()["error"]["code"]) == (400, "context_length_exceeded")
        assert error_of(running.http.post(CHAT, json=body)) == refused.json()["error"]


def test_a_rejected_retry_leaves_its_task_to_the_next_retry():
    class Noting(Recorded):
        noted = uuid.uuid4().hex

        async def take_abandoned(self, _request):
            found, self.noted = self.noted, ""
            return found

        def abandon(self, _request, occasion):
            self.noted = occasion

    service = Noting(error=Overloaded("it is full"))
    assert ask(service, path=CHAT, json=ASKED, headers={"X-Stainless-Retry-Count": "1"}).status_code == 429
    assert service.noted == Noting.noted

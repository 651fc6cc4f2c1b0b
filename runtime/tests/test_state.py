"""Keys alone, and documents on a real cluster."""

from __future__ import annotations

import threading
import uuid
from types import SimpleNamespace

import pytest
from redis import Redis
from redis.crc import key_slot
from redis.exceptions import NoPermissionError

from sutazai_runtime.clients import state as model
from tests.integration import redis_servers


@pytest.fixture(scope="module")
def state(redis_settings):
    client = model.connect(redis_settings)
    yield model.State(client)
    client.close()


@pytest.fixture
def key():
    return model.agent_state(f"test-{uuid.uuid4()}")


def test_keys_are_the_seeds_and_share_a_slot_by_their_tag():
    assert model.agent_state("42") == "agent:{42}:state"
    assert model.session_data("s") == "session:{s}:data"
    assert model.model_cache("llama3:8b") == "model:{llama3:8b}:weights"
    assert model.metrics("ai-agent", "queue_length") == "metrics:{ai-agent}:queue_length"
    assert key_slot(model.agent_state("42").encode()) == key_slot(b"agent:{42}:anything") == key_slot(b"42")


@pytest.mark.parametrize("name", ["", "a{b", "a}", "a b", "a\n"])
def test_names_that_would_move_a_key_to_another_slot_are_refused(name):
    with pytest.raises(ValueError, match="is not a valid agent name"):
        model.agent_state(name)


def test_a_redirect_to_a_master_that_the_client_does_not_know_is_followed(redis_settings, key):
    client = model.connect(redis_settings)
    source = client.get_node_from_key(key)
    target = next(node for node in client.get_primaries() if node != source)
    login = {
        "username": "admin",
        "password": redis_servers.PASSWORD,
        "ssl": True,
        "ssl_ca_certs": redis_settings.ca_file,
    }
    old, new = (Redis(node.host, node.port, **login) for node in (source, target))
    slot = ("CLUSTER", "SETSLOT", key_slot(key.encode()))
    new.execute_command(*slot, "IMPORTING", old.execute_command("CLUSTER", "MYID"))
    old.execute_command(*slot, "MIGRATING", new.execute_command("CLUSTER", "MYID"))
    try:
        del client.nodes_manager.nodes_cache[target.name]
        assert model.again_after_a_move(client, lambda: client.exists(key)) == 0
    finally:
        for server in (old, new):
            server.execute_command(*slot, "STABLE")
    with pytest.raises(AttributeError, match="other"):
        model.again_after_a_move(client, lambda: SimpleNamespace().other)


def test_a_document_is_read_as_it_was_written(state, key):
    assert state.read(key) is None
    assert state.put(key, {"step": 1}, based_on=0) == model.Document(1, {"step": 1})
    assert state.update(key, lambda value: {**value, "more": "ü"}) == model.Document(2, {"step": 1, "more": "ü"})
    assert state.read(key) == model.Document(2, {"step": 1, "more": "ü"})
    assert state.client.ttl(key) == -1
    assert state.delete(key)
    assert state.read(key) is None


def test_an_update_that_is_based_on_an_older_version_is_refused(state, key):
    state.put(key, {"by": "a"}, based_on=0)
    assert state.put(key, {"by": "b"}, based_on=0) is None
    assert state.read(key).value == {"by": "a"}


def test_a_command_that_is_repeated_changes_nothing_more(state, key, monkeypatch):
    monkeypatch.setattr(model.uuid, "uuid4", lambda: uuid.UUID(int=1))
    first = state.put(key, {"n": 1}, based_on=0)
    assert state.put(key, {"n": 1}, based_on=0) == first
    assert state.read(key).version == 1


def test_a_command_is_known_again_after_others_have_written(state, key, monkeypatch):
    """Its answer was lost, and meanwhile the document has gone on. Made anew, the update would count twice."""
    with monkeypatch.context() as patched:
        patched.setattr(model.uuid, "uuid4", lambda: uuid.UUID(int=1))
        first = state.put(key, {"n": 1}, based_on=0)
    for _ in range(5):
        state.update(key, lambda value: {"n": value["n"] + 1})
    monkeypatch.setattr(model.uuid, "uuid4", lambda: uuid.UUID(int=1))
    assert state.put(key, {"n": 1}, based_on=0) == first
    assert state.read(key) == model.Document(6, {"n": 6})


def test_a_document_does_not_grow_with_its_updates(state, key):
    for _ in range(30):
        state.update(key, lambda value: {"n": value.get("n", 0) + 1})
    earlier = state.client.hget(key, "earlier").split()
    assert [int(each.split("=")[1]) for each in earlier] == list(range(29, 29 - len(earlier), -1))
    assert 5 < len(earlier) < 15


def test_updates_of_several_clients_are_all_kept(state, redis_settings, key):
    def count():
        client = model.connect(redis_settings)
        for _ in range(20):
            model.State(client).update(key, lambda value: {"n": value.get("n", 0) + 1})
        client.close()

    threads = [threading.Thread(target=count) for _ in range(3)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert state.read(key) == model.Document(60, {"n": 60})


def test_too_many_conflicts_are_said(state, key, monkeypatch):
    monkeypatch.setattr(state, "put", lambda *_arguments: None)
    with pytest.raises(model.Conflict, match="too many clients write the key"):
        state.update(key, lambda value: value)


def test_sessions_are_forgotten_after_a_day_and_what_is_told(state):
    name = model.session_data(f"test-{uuid.uuid4()}")
    state.update(name, lambda _value: {"a": 1})
    assert 86_300 < state.client.ttl(name) <= 86_400
    state.update(name, lambda _value: {"a": 2}, ttl_seconds=60)
    assert 0 < state.client.ttl(name) <= 60


def test_the_first_answer_stays(state):
    name = model.task_answer(str(uuid.uuid4()))
    assert state.first_of(name) is None
    assert state.first(name, {"answer": 1}) == {"answer": 1}
    assert state.first(name, {"answer": 2}) == {"answer": 1}
    assert state.first_of(name) == {"answer": 1}
    assert 0 < state.client.ttl(name) <= 86_400


def test_who_follows_a_document_sees_it_and_then_its_updates(state, redis_settings, key):
    state.put(key, {"n": 0}, based_on=0)
    seen, here = [], threading.Event()

    def follow():
        client = model.connect(redis_settings)
        # Without the word of an update, nothing would be read again before the time is up.
        for document in model.State(client).follow(key, seconds=300, poll_seconds=300):
            seen.append(document)
            here.set()
            if document.value["n"] == 2:
                break
        client.close()

    thread = threading.Thread(target=follow)
    thread.start()
    assert here.wait(60)
    here.clear()
    state.update(key, lambda _value: {"n": 1})
    assert here.wait(60)
    state.update(key, lambda _value: {"n": 2})
    thread.join(60)
    assert not thread.is_alive()
    assert [document.value["n"] for document in seen] == [0, 1, 2]


def test_the_application_may_not_administer(state):
    with pytest.raises(NoPermissionError):
        state.client.execute_command("CONFIG", "GET", "dir", target_nodes="random")


def test_a_key_of_another_type_does_not_block_reading_the_others(state):
    keys = {name: model.task_answer(str(uuid.uuid4())) for name in ("result", "list", "missing")}
    state.first(keys["result"], {"status": "done"})
    state.client.rpush(keys["list"], "not a result")
    assert state.first_of_all(keys) == {"result": {"status": "done"}}

"""What this host's kernel can do for the engine, and which of its languages is spoken with it."""

from __future__ import annotations

import os
from contextlib import nullcontext
from types import SimpleNamespace

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.common.http_api import Response
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import engine as docker_engine


@pytest.mark.parametrize(
    ("path", "content", "has"),
    [
        ("proc/net/ip_vs", "", True),
        ("sys/module/ip_vs/refcnt", "0", True),
        (
            "lib/modules/{release}/modules.dep",
            "kernel/net/netfilter/ipvs/ip_vs.ko.xz: kernel/lib/libcrc32c.ko.xz\n",
            True,
        ),
        ("lib/modules/{release}/modules.dep", "kernel/net/x.ko: kernel/net/netfilter/ipvs/ip_vs.ko\n", False),
        ("lib/modules/of-another/modules.dep", "kernel/net/netfilter/ipvs/ip_vs.ko:\n", False),
    ],
)
def test_ipvs_is_found_in_the_kernel_or_beside_it(tmp_path, path, content, has):
    file = tmp_path / path.format(release=os.uname().release)
    file.parent.mkdir(parents=True)
    file.write_text(content)
    assert docker_engine.has_ipvs(str(tmp_path)) is has


@pytest.mark.parametrize(
    ("engine", "spoken"),
    [
        ({"ApiVersion": "1.41", "MinAPIVersion": "1.12"}, "1.41"),
        ({"ApiVersion": "1.45", "MinAPIVersion": "1.24"}, "1.41"),
        ({"ApiVersion": "1.52", "MinAPIVersion": "1.44"}, "1.44"),
        ({"ApiVersion": "1.60", "MinAPIVersion": "1.100"}, "1.100"),
        ({"ApiVersion": "1.45"}, "1.41"),
    ],
)
def test_an_engine_is_spoken_to_in_a_version_that_it_still_knows(engine, spoken):
    assert docker_engine.version_for(engine) == spoken


def test_the_version_is_asked_once_and_before_anything_else(monkeypatch):
    asked = []

    def answer(url, *_arguments, **_options):
        asked.append(url)
        return Response(200, {}, b'{"MinAPIVersion": "1.44"}')

    monkeypatch.setattr(docker_engine, "send", answer)
    engine = docker_engine.Engine("/run/docker.sock")
    engine.get("/info")
    engine.get("/nodes")
    assert asked == [f"http://localhost{path}" for path in ("/version", "/v1.44/info", "/v1.44/nodes")]


@pytest.mark.parametrize(
    ("role", "conflicts", "versions"), [("worker", 2, [1, 2, 3]), ("manager", 1, [1]), ("worker", 99, range(1, 11))]
)
def test_an_update_is_repeated_only_while_the_specification_is_unchanged(monkeypatch, role, conflicts, versions):
    def request(_method, path, _spec):
        sent.append(path)
        if len(sent) <= conflicts:
            raise docker_engine.EngineRefused(500, "rpc error: code = Unknown desc = update out of sequence")

    monkeypatch.setattr(docker_engine.time, "sleep", lambda _seconds: None)
    sent, seen = [], {"Version": {"Index": 1}, "Spec": {"Role": "worker"}}
    swarm = SimpleNamespace(
        request=request, get=lambda _: {"Version": {"Index": len(sent) + 1}, "Spec": {"Role": role}}
    )
    with nullcontext() if len(versions) > conflicts else pytest.raises(docker_engine.EngineRefused):
        docker_engine.update_spec(swarm, "/nodes/a", seen, {"Availability": "drain"})
    assert sent == [f"/nodes/a/update?version={version}" for version in versions]


@pytest.mark.parametrize(
    ("patient", "path", "message", "attempts"),
    [
        (True, "/services/create", "The swarm does not have a leader.", 61),
        (True, "/services/create", "context deadline exceeded", 1),
        (True, "/services/a/update?version=1", "node lost leader status", 61),
        (True, "/services/a/update?version=1", "invalid image", 1),
        (False, "/services/create", "The swarm does not have a leader.", 1),
    ],
)
def test_only_safe_requests_are_repeated_and_for_a_minute(monkeypatch, patient, path, message, attempts):
    def refuse(*_arguments):
        raise docker_engine.EngineRefused(503, message)

    pauses, engine = [], docker_engine.Engine("", patient=patient)
    monkeypatch.setattr(docker_engine, "time", SimpleNamespace(sleep=pauses.append, monotonic=lambda: sum(pauses)))
    monkeypatch.setattr(docker_engine.Engine, "prefix", "")
    monkeypatch.setattr(engine, "_ask", refuse)
    with pytest.raises(docker_engine.EngineRefused, match=message):
        engine.request("POST", path)
    assert len(pauses) + 1 == attempts

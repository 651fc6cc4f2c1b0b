"""The comparison counts only correct responses, and assigns CPU time to the right layer."""

from __future__ import annotations

import asyncio

import pytest

from benchmarks.common import model_stub
from benchmarks.common.model_client import COMPLETE, Client
from benchmarks.common.processes import Process
from benchmarks.common.usage import layer_of
from benchmarks.old_vs_new import load


def test_fast_failures_do_not_improve_the_latency():
    found = load.summary([load.Sample(0, 2, COMPLETE)] * 98 + [load.Sample(0, 0.001, "503")] * 2)
    assert found == {"requests": 100, "failed": 2, "errors": {"503": 2}, "p50": 2000, "p99": 15000}


class Truncating(model_stub.Stub):
    def generate(self, body):
        return super().generate(body | {"options": {"num_predict": 1}})


@pytest.mark.parametrize(("stub", "outcome"), [(model_stub.Stub, COMPLETE), (Truncating, "wrong text")])
def test_a_response_needs_the_whole_text(stub, outcome):
    async def send():
        async with await asyncio.start_server(stub(1).connection, "127.0.0.1", 0) as server:
            return await load.open_loop(Client(f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}"), 0, [0, 0])

    assert [each.outcome for each in asyncio.run(send())] == [outcome] * 2


@pytest.mark.parametrize(
    ("unit", "layer"),
    [("ollama", "model server"), ("sutazai-guard-ollama", "guard"), ("prometheus-pgbouncer-exporter", "monitoring")],
)
def test_units_with_similar_names_have_their_own_layers(unit, layer):
    assert layer_of(Process(1, 1, "", f"0::/docker/abc/system.slice/{unit}.service\n", 0)) == layer

"""Traces as a collector gets them: one request is one trace, whatever processes it passes."""

from __future__ import annotations

from servers_here import agent, clean_environment, environment, wait_for, worker

from sutazai_runtime.core.partitioning import partition_names

TASK = {"tenant_id": 42, "agent_id": "agent-1", "prompt": "Why?"}


def test_a_request_is_one_trace_from_the_agent_to_the_model(
    tmp_path, topology, broker_settings, redis_settings, collector
):
    more = {"SUTAZAI_TRACING_URL": collector.url, "SUTAZAI_INFERENCE_BACKEND": "echo"}
    variables = environment(broker_settings, redis_settings, **more)
    theirs = "0af7651916cd43dd8448eb211c80319c"
    with worker(tmp_path, variables, *partition_names()), agent(tmp_path, variables) as running:
        answer = running.http.post("/v1/tasks", json=TASK)
        assert answer.json()["status"] == "done"
        trace = answer.headers["x-trace-id"]
        named = running.http.post("/v1/tasks", json=TASK, headers={"traceparent": f"00-{theirs}-b7ad6b7169203331-01"})
        assert named.headers["x-trace-id"] == theirs
        unwanted = running.http.post(
            "/v1/tasks", json=TASK, headers={"traceparent": f"00-{'1' * 32}-b7ad6b7169203331-00"}
        )
        assert unwanted.headers["x-trace-id"] == "1" * 32
        whole = {"POST /v1/tasks", "publish", "work", "model", "redis"}
        wait_for(lambda: all(set(collector.of(each)) == whole for each in (trace, theirs)), f"{collector.spans}")
        assert running.http.get("/health").headers.get("x-trace-id") is None
    assert collector.of("1" * 32) == {}
    # Nothing that a process does by itself, such as looking for answers, begins a trace.
    assert {span.trace_id.hex() for _, span in collector.spans} == {trace, theirs}
    spans = collector.of(trace)
    assert {name: service for name, (service, _) in spans.items()} == {
        **dict.fromkeys(("POST /v1/tasks", "publish"), "agent"),
        **dict.fromkeys(("work", "model", "redis"), "worker"),
    }
    for child, parent in (("publish", "POST /v1/tasks"), ("work", "publish"), ("model", "work"), ("redis", "work")):
        assert spans[child][1].parent_span_id == spans[parent][1].span_id, child
    assert {each.key for each in spans["model"][1].attributes} >= {
        "gen_ai.usage.input_tokens",
        "gen_ai.usage.output_tokens",
    }
    log = next(tmp_path.glob("worker-*.log")).read_text()
    assert f"trace={trace}" in log


def test_without_a_collector_no_trace_begins(tmp_path):
    arguments = ("--execution", "local", "--backend", "echo")
    with agent(tmp_path, clean_environment(), *arguments) as running:
        assert running.http.post("/v1/tasks", json=TASK).headers.get("x-trace-id") is None

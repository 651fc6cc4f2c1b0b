"""Erlang evaluates the recovery's expression. A handler stands in for RabbitMQ's functions."""

import shutil
import subprocess

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.recovery import rabbitmq

EVALUATE = """
Logs = #{a => {2, 90}, b => {3, 40}, c => {3, 50}},
Handler = fun
    ({rabbit_amqqueue, list}, []) -> [q];
    ({rabbit_amqqueue, internal_delete}, _) -> ok;
    ({amqqueue, get_type}, _) -> rabbit_quorum_queue;
    ({amqqueue, get_name}, _) -> {resource, "/", queue, "tasks"};
    ({amqqueue, get_pid}, _) -> {tasks, x};
    ({amqqueue, get_type_state}, _) -> #{nodes => [%s]};
    ({rpc, call}, [Node, ra, key_metrics, _]) ->
        {Term, Index} = maps:get(Node, Logs), #{term => Term, last_written_index => Index};
    ({rpc, call}, [Node, _, force_shrink_member_to_current_member, _]) -> io:format("kept ~s", [Node]);
    ({ra, members}, [Member, _]) -> {ok, [Member], Member};
    ({Module, Function}, Arguments) -> apply(Module, Function, Arguments);
    (Function, Arguments) -> apply(Function, Arguments)
end,
{ok, Expressions, _} = io:parse_erl_exprs(''),
erl_eval:exprs(Expressions, [], none, {value, Handler}),
halt().
"""


@pytest.mark.skipif(not shutil.which("erl"), reason="Erlang is not installed")
@pytest.mark.parametrize(
    ("members", "outcome"),
    [("a, b, x, y", "kept b"), ("c, b, x, y, z", "kept c"), ("a, b, x", ""), ("x, y, z", "deleted tasks in /\n")],
    ids=["newer term", "longer log", "majority", "no replica"],
)
def test_a_queue_without_a_majority_keeps_its_most_advanced_replica(tmp_path, members, outcome):
    command = ["erl", "-noshell", "-eval", EVALUATE % members]
    expression = rabbitmq.SHRINK % "x, y, z"
    assert subprocess.check_output(command, input=expression, text=True, cwd=tmp_path, timeout=60) == outcome

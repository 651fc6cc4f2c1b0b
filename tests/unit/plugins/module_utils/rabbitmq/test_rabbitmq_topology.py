"""Exchanges, queues and bindings: what is declared, what differs, and what is requested."""

from __future__ import annotations

import copy
import pathlib
import re

import pytest
import yaml
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq import topology as model
from ansible_collections.sutazai.platform.plugins.module_utils.reports.drift import differences

ROLE = pathlib.Path(__file__).parents[5] / "roles/rabbitmq"
OLD, NOW, NEXT = (3, 10, 8), (4, 0, 5), (4, 3, 0)
IGNORE = ["^celery", "pidbox"]


def exchange(name, **more):
    return {"name": name, "vhost": "/", "type": "topic", "arguments": None, "state": "present", **more}


def binding(**more):
    return {"exchange": "tasks", "routing_key": "", "arguments": None, **more}


def queue(name, **more):
    return {
        "name": name,
        "vhost": "/",
        "type": None,
        "priority": None,
        "single_active_consumer": False,
        "arguments": None,
        "bindings": [binding(routing_key=f"ai.{name}")],
        "state": "present",
        **more,
    }


def partitioned(**more):
    return {
        "name": "ai.tasks",
        "vhost": "/",
        "partitions": 10,
        "partition_by": "agent_id",
        "routing_key_pattern": None,
        "exchange": "tasks",
        "backlog_queues": 0,
        **more,
    }


def wanted(**more):
    return {
        "exchanges": [exchange("tasks")],
        "queues": [queue("inference", priority=10), queue("training", priority=3)],
        "partitions": [],
        "dead_letters": "dead-letters",
        "dead_letters_max_bytes": 0,
        "dead_letters_max_messages": 0,
        "dead_letters_expiry_seconds": 0,
        "vhosts": ["/"],
        "delivery_limit": 20,
        "mirrored": False,
        "group_size": 3,
        **more,
    }


def nothing():
    return {"exchanges": [], "queues": [], "bindings": [], "policies": []}


def applied(live, changes):
    """The live state after the requests: what RabbitMQ would answer."""
    live = copy.deepcopy(live)
    for change in changes:
        kind, vhost, *names = [part.replace("%2F", "/") for part in change.path.removeprefix("/api/").split("/")]
        if change.method == "DELETE":
            continue
        if kind == "bindings":
            _, source, _, destination = names
            live["bindings"].append(
                {
                    "vhost": vhost,
                    "source": source,
                    "destination": destination,
                    "destination_type": "queue",
                    "properties_key": change.body["routing_key"] or "~",
                    **change.body,
                }
            )
        elif kind == "policies":
            live["policies"].append({"vhost": vhost, "name": names[0], **change.body})
        else:
            body = dict(change.body)
            if kind == "queues":
                body["type"] = body["arguments"]["x-queue-type"]
            live[kind].append({"vhost": vhost, "name": names[0], **body})
    return live


def planned(live, version=NOW, **more):
    return model.plan(live, model.declared(wanted(**more), version), IGNORE)


def built(version=NOW, **more):
    return applied(nothing(), planned(nothing(), version, **more).changes)


def find(items, name):
    return next(item for item in items if item["name"] == name)


def test_everything_is_made_in_an_order_that_works():
    says = [change.says for change in planned(nothing()).changes]
    assert says == [
        "create the topic exchange tasks in vhost /",
        "create the fanout exchange dead-letters in vhost /",
        "create the quorum queue inference in vhost /",
        "create the quorum queue training in vhost /",
        "create the quorum queue dead-letters in vhost /",
        "bind tasks to inference with the routing key ai.inference in vhost /",
        "bind tasks to training with the routing key ai.training in vhost /",
        "bind dead-letters to dead-letters with the routing key empty in vhost /",
        "create the policy sutazai-quorum-queues in vhost /",
        "create the policy sutazai-declared-queues in vhost /",
        "create the policy sutazai-dead-letters in vhost /",
    ]


@pytest.mark.parametrize("version", [OLD, NOW, NEXT])
def test_the_second_run_changes_nothing(version):
    more = {"partitions": [partitioned()]}
    found = planned(built(version, **more), version, **more)
    assert (found.changes, found.conflicts, found.undeclared) == ([], [], [])


def test_partitions_are_bound_once_each_in_the_order_of_their_numbers():
    changes = planned(nothing(), queues=[], partitions=[partitioned(exchange=None)]).changes
    bound = [change for change in changes if "/e/ai.tasks/" in change.path]
    assert [change.path.rsplit("/", 1)[-1] for change in bound] == [f"ai.tasks.{number}" for number in range(10)]
    assert {change.body["routing_key"] for change in bound} == {"1"}
    made = next(change for change in changes if change.path == "/api/exchanges/%2F/ai.tasks")
    assert made.body["type"] == "x-consistent-hash"
    assert made.body["arguments"] == {"hash-header": "agent_id"}
    queues = [change.body["arguments"] for change in changes if "/queues/%2F/ai.tasks." in change.path]
    assert queues == [{"x-queue-type": "quorum", "x-single-active-consumer": True}] * 10


def ring(live, after_a_stop=False):
    """As rabbit_exchange_type_consistent_hash keeps it: in the order of binding, or, when all nodes were down, of lists:usort/1."""
    bound = [each for each in live["bindings"] if each["source"] == "ai.tasks"]
    if after_a_stop:
        bound.sort(key=lambda each: (each["routing_key"], each["destination"]))
    return list(dict.fromkeys(each["destination"] for each in bound))


@pytest.mark.parametrize("partitions", [1, 10, 11, 16, 120])
@pytest.mark.parametrize("pattern", [None, "tasks-{partition}-of-all"])
def test_the_partitions_order_outlives_a_stop_of_all_nodes(partitions, pattern):
    entry = partitioned(partitions=partitions, routing_key_pattern=pattern)
    live = built(partitions=[entry])
    assert ring(live) == ring(live, after_a_stop=True) == model.partition_names(entry)


def test_the_ring_of_a_running_platform_stays_and_is_right_after_its_next_stop():
    """Partitions that were all bound by 1: their second bindings mean nothing to RabbitMQ until it makes the ring anew."""
    more = {"partitions": [partitioned(partitions=16)]}
    live = built(**more)
    for each in live["bindings"]:
        if each["source"] == "ai.tasks":
            each["routing_key"] = "1"
    assert ring(live, after_a_stop=True)[:3] == ["ai.tasks.0", "ai.tasks.1", "ai.tasks.10"]
    find(live["queues"], "ai.tasks.3")["messages"] = 5
    found = planned(live, **more)
    assert (found.conflicts, found.after_emptiness, len(found.changes)) == ([], False, 10)
    assert found.refinements == [change.says for change in found.changes]
    now = applied(live, found.changes)
    assert ring(now) == ring(live) == ring(now, after_a_stop=True) == model.partition_names(more["partitions"][0])
    again = planned(now, **more)
    assert (again.changes, again.conflicts, again.undeclared) == ([], [], [])
    assert model.exported(now, "dead-letters", IGNORE)["partitions"][0]["partitions"] == 16


def test_partitions_have_the_names_that_they_are_given():
    entry = partitioned(routing_key_pattern="tasks/{partition}/of-ten", partitions=2)
    assert model.partition_names(entry) == ["tasks/0/of-ten", "tasks/1/of-ten"]
    with pytest.raises(model.CannotDeclare, match="lacks {partition}"):
        model.partition_names(partitioned(routing_key_pattern="tasks"))


def test_bindings_of_a_hash_exchange_do_not_change_while_messages_wait():
    live = built(partitions=[partitioned()])
    more = planned(live, partitions=[partitioned(partitions=12)])
    assert (more.conflicts, more.after_emptiness) == ([], True)
    find(live["queues"], "ai.tasks.3")["messages"] = 5
    (conflict,) = planned(live, partitions=[partitioned(partitions=12)]).conflicts
    assert "there are still messages in ai.tasks.3" in conflict


def test_bindings_of_a_hash_exchange_do_not_change_while_a_backlog_queue_has_messages():
    live = built(partitions=[partitioned(backlog_queues=2)])
    find(live["queues"], "ai.tasks.3.backlog.1")["messages"] = 5
    (conflict,) = planned(live, partitions=[partitioned(partitions=12, backlog_queues=2)]).conflicts
    assert "there are still messages in ai.tasks.3.backlog.1" in conflict


def test_an_interrupted_first_run_is_finished():
    first = planned(nothing(), partitions=[partitioned()])
    live = applied(nothing(), first.changes[:20])
    rest = planned(live, partitions=[partitioned()])
    assert rest.conflicts == []
    assert [change.says for change in rest.changes] == [change.says for change in first.changes[20:]]


@pytest.mark.parametrize("key", ["2", "1"])
def test_a_strange_binding_of_a_hash_exchange_is_a_conflict(key):
    live = built(partitions=[partitioned()])
    destination = "ai.tasks.3" if key == "2" else "inference"
    live["bindings"].append(
        {
            "vhost": "/",
            "source": "ai.tasks",
            "destination": destination,
            "destination_type": "queue",
            "routing_key": key,
            "arguments": {},
            "properties_key": key,
        }
    )
    (conflict,) = planned(live, partitions=[partitioned()]).conflicts
    assert f"aren't declared: {destination} (weight {key})" in conflict


def test_fewer_partitions_are_not_taken_silently():
    (conflict,) = planned(built(partitions=[partitioned()]), partitions=[partitioned(partitions=8)]).conflicts
    assert "aren't declared: ai.tasks.8 (weight 1), ai.tasks.9 (weight 1)" in conflict


@pytest.mark.parametrize(
    ("change", "said"),
    [
        ({"type": "classic"}, "its type is classic instead of quorum"),
        ({"arguments": {"x-max-length": 5}}, "x-max-length is 5 instead of not set"),
        (
            {"arguments": {"x-queue-type": "quorum", "x-single-active-consumer": True}},
            "x-single-active-consumer is True",
        ),
        ({"durable": False}, "it is transient"),
        ({"auto_delete": True}, "it is auto-delete"),
    ],
)
def test_a_queue_that_exists_otherwise_is_a_conflict_with_a_way_out(change, said):
    live = built()
    find(live["queues"], "inference").update(change, messages=3)
    found = planned(live)
    (conflict,) = found.conflicts
    assert said in conflict
    assert "The queue holds 3 messages" in conflict
    assert "state: absent" in conflict


@pytest.mark.parametrize(
    ("change", "said"),
    [
        ({"type": "direct"}, "its type is direct instead of topic"),
        ({"arguments": {"alternate-exchange": "x"}}, "alternate-exchange is x instead of not set"),
        ({"internal": True}, "it is internal"),
    ],
)
def test_an_exchange_that_exists_otherwise_is_a_conflict_with_a_way_out(change, said):
    live = built()
    find(live["exchanges"], "tasks").update(change)
    (conflict,) = planned(live).conflicts
    assert said in conflict
    assert "delete the old exchange with state: absent" in conflict


def test_a_queue_whose_type_is_said_by_its_arguments_alone_is_known():
    live = built()
    find(live["queues"], "inference").pop("type")
    assert planned(live).conflicts == []


def pattern_of(version, name="sutazai-quorum-queues", **more):
    return re.compile(find(model.declared(wanted(**more), version).policies, name)["pattern"])


@pytest.mark.parametrize("version", [OLD, NOW])
def test_every_queue_has_a_dead_letter_exchange_except_the_one_for_dead_letters(version):
    policies = model.declared(wanted(), version).policies
    definition = find(policies, "sutazai-quorum-queues")["definition"]
    assert definition == {"delivery-limit": 20, "dead-letter-exchange": "dead-letters"}
    pattern = pattern_of(version)
    assert pattern.search("inference")
    assert not pattern.search("dead-letters")
    assert "dead-letter-exchange" not in find(policies, "sutazai-dead-letters")["definition"]


@pytest.mark.parametrize("version", [OLD, NOW])
def test_a_declared_queue_keeps_its_dead_letters_until_the_other_has_them(version):
    """Not where that would have a full queue refuse what it takes today."""
    queues = [
        queue("inference"),
        queue("latest", arguments={"x-max-length": 5}),
        queue("bounded", arguments={"x-max-length": 5, "x-overflow": "reject-publish"}),
        queue("plain", type="classic"),
    ]
    policies = model.declared(wanted(queues=queues), version).policies
    general, finer = find(policies, "sutazai-quorum-queues"), find(policies, "sutazai-declared-queues")
    kept = {"dead-letter-strategy": "at-least-once", "overflow": "reject-publish"}
    assert finer["definition"] == general["definition"] | kept
    assert general["priority"] < finer["priority"] < 0
    matched = [each["name"] for each in queues if re.search(finer["pattern"], each["name"])]
    assert matched == ["inference", "bounded"]


def test_what_an_earlier_release_has_made_is_refined():
    live = built()
    live["policies"] = [each for each in live["policies"] if each["name"] != "sutazai-declared-queues"]
    found = planned(live)
    assert (
        found.refinements
        == [change.says for change in found.changes]
        == ["create the policy sutazai-declared-queues in vhost /"]
    )
    live["policies"] = []
    assert "create the policy sutazai-declared-queues in vhost /" not in planned(live).refinements


def test_old_versions_cannot_tell_types_apart_so_queues_are_named():
    assert not pattern_of(OLD).search("celeryev.1234")
    assert pattern_of(NOW).search("made-by-an-application")
    assert {policy["apply_to"] for policy in model.declared(wanted(), OLD).policies} == {"queues"}
    assert {policy["apply_to"] for policy in model.declared(wanted(), NOW).policies} == {"quorum_queues"}


def test_policies_that_people_make_come_before():
    assert all(policy["priority"] < 0 for policy in model.declared(wanted(), NOW).policies)


def test_a_policy_that_takes_the_dead_letter_exchange_away_is_a_conflict():
    live = built()
    live["policies"].append(
        {
            "vhost": "/",
            "name": "mine",
            "definition": {"max-length": 5},
            "pattern": "^inf",
            "apply-to": "all",
            "priority": 0,
        }
    )
    find(live["queues"], "inference")["policy"] = "mine"
    (conflict,) = planned(live).conflicts
    assert conflict.startswith("the policy mine in vhost / overrides the collection's policy for inference and")
    live["policies"][-1]["definition"]["dead-letter-exchange"] = "other"
    assert planned(live).conflicts == []


def test_without_dead_letters_there_are_none():
    topology = model.declared(wanted(dead_letters=""), NOW)
    assert [name for _, name in topology.queues] == ["inference", "training"]
    (policy,) = topology.policies
    assert policy["definition"] == {"delivery-limit": 20}


def test_each_virtual_host_has_its_own_dead_letters():
    topology = model.declared(wanted(vhosts=["/", "other"]), NOW)
    assert ("other", "dead-letters") in topology.queues
    assert {policy["vhost"] for policy in topology.policies} == {"/", "other"}


def test_mirrored_queues_are_classic_queues_with_a_policy():
    topology = model.declared(wanted(mirrored=True, partitions=[partitioned(partitions=2)]), OLD)
    assert {queue.type for queue in topology.queues.values()} == {"classic"}
    policy = find(topology.policies, "sutazai-classic-queues")
    assert policy["definition"] == {
        "dead-letter-exchange": "dead-letters",
        "ha-mode": "exactly",
        "ha-params": 3,
        "ha-sync-mode": "automatic",
    }
    pattern = re.compile(policy["pattern"])
    assert pattern.search("ai.tasks.1")
    assert not pattern.search("ai-tasks-1")
    assert find(topology.policies, "sutazai-dead-letters")["definition"]["ha-mode"] == "exactly"
    assert topology.queues["/", "training"].arguments == {"x-max-priority": 10}


def test_mirrored_queues_are_refused_where_there_are_none():
    with pytest.raises(model.CannotDeclare, match=r"RabbitMQ 4.0.5 has no mirrored.*use quorum queues"):
        model.declared(wanted(mirrored=True), NOW)


@pytest.mark.parametrize(
    ("version", "kind", "levels", "publish_with"),
    [
        (OLD, None, 1, None),
        (NOW, None, 2, 10),
        (NEXT, None, 32, 10),
        (OLD, "classic", 11, 10),
        (NOW, "stream", 1, None),
    ],
)
def test_priorities_are_what_the_version_has(version, kind, levels, publish_with):
    topology = model.declared(wanted(queues=[queue("inference", priority=10, type=kind)]), version)
    said = model.message_priority(topology.queues["/", "inference"], version)
    assert said == {"priority": 10, "levels": levels, "publish_with": publish_with}


@pytest.mark.parametrize(
    ("more", "said"),
    [
        ({"queues": [queue("a"), queue("a")]}, "the queue a in vhost / is declared twice"),
        ({"exchanges": [exchange("tasks"), exchange("tasks")]}, "the exchange tasks in vhost / is declared twice"),
        ({"exchanges": []}, "the queue inference in vhost / is bound to the exchange tasks, which isn't declared"),
        ({"queues": [queue("a"), queue("a", state="absent")]}, "//a is declared both present and absent"),
        ({"partitions": [partitioned(name="tasks")]}, "the exchange tasks in vhost / is declared twice"),
    ],
)
def test_a_declaration_that_contradicts_itself_is_refused(more, said):
    with pytest.raises(model.CannotDeclare) as refused:
        model.declared(wanted(**more), NOW)
    assert said in str(refused.value)


def test_what_is_not_declared_is_said_and_left_alone():
    live = built(queues=[queue("inference"), queue("old")], dead_letters="")
    live["queues"] += [
        {"vhost": "/", "name": "celery_delayed_3", "durable": True, "type": "quorum"},
        {"vhost": "/", "name": "mine", "durable": True, "exclusive": True, "type": "classic"},
    ]
    live["exchanges"] += [
        {"vhost": "/", "name": name, "type": "direct", "durable": True} for name in ("", "amq.direct")
    ]
    live["bindings"].append({**live["bindings"][0], "routing_key": "other"})
    found = planned(live, queues=[queue("inference")], dead_letters="")
    assert found.changes == []
    assert found.undeclared == [
        "the quorum queue old in vhost /, which holds 0 messages",
        "a binding in vhost /: tasks to inference with the routing key 'other'",
    ]


def test_what_is_empty_and_unused_is_removed_when_told():
    live = built(queues=[queue("inference"), queue("old")], dead_letters="")
    found = planned(live, queues=[queue("inference"), queue("old", state="absent")], dead_letters="")
    assert [change.says for change in found.changes] == [
        "unbind old from tasks in vhost /",
        "remove the queue old in vhost /",
    ]
    assert found.undeclared == []


@pytest.mark.parametrize("use", [{"messages": 1}, {"consumers": 1}, {"leaderless": True}])
def test_a_queue_that_is_used_is_not_removed(use):
    live = built(queues=[queue("inference"), queue("old")], dead_letters="")
    find(live["queues"], "old").update(use)
    found = planned(live, queues=[queue("inference"), queue("old", state="absent")], dead_letters="")
    assert "is declared absent, but has" in found.conflicts[0]
    assert found.changes == []


def test_a_queue_is_removed_after_everything_that_leads_to_it():
    """So that one can wait in between, and put back what was unbound."""
    live = built(queues=[queue("old"), queue("older", type="classic")], dead_letters="")
    gone = [queue("old", state="absent"), queue("older", state="absent")]
    found = planned(live, queues=gone, dead_letters="")
    assert [model.removes_queue(change) for change in found.changes] == [False, False, True, True]
    assert found.after_emptiness
    assert [change.path for change in found.changes[2:]] == [
        "/api/queues/%2F/old",
        "/api/queues/%2F/older?if-empty=true&if-unused=true",
    ]
    unbound = [each for each in live["bindings"] if each["destination"] in ("old", "older")]
    assert applied({**live, "bindings": []}, found.put_back)["bindings"] == unbound


def test_an_exchange_is_removed_when_nothing_is_bound_to_it():
    live = built(queues=[queue("old")], dead_letters="")
    gone = exchange("tasks", state="absent")
    assert "still has bindings to old" in planned(live, exchanges=[gone], queues=[], dead_letters="").conflicts[0]
    found = planned(live, exchanges=[gone], queues=[queue("old", state="absent", bindings=[])], dead_letters="")
    assert [change.says for change in found.changes] == [
        "unbind old from tasks in vhost /",
        "remove the queue old in vhost /",
        "remove the exchange tasks in vhost /",
    ]


@pytest.mark.parametrize(
    "more",
    [
        {},
        {"backlog_queues": 2},
        {"backlog_queues": 3},
        {"routing_key_pattern": "t-{partition}", "exchange": None, "backlog_queues": 2},
    ],
)
def test_an_export_declares_what_is_there(more):
    entry = partitioned(**more)
    live = built(queues=[queue("inference", single_active_consumer=True)], partitions=[entry])
    exported = model.exported(live, "dead-letters", IGNORE)
    assert exported["partitions"] == [
        {
            key: value
            for key, value in entry.items()
            if value is not None and (key, value) not in (("vhost", "/"), ("backlog_queues", 2))
        }
    ]
    again = {
        "exchanges": [exchange(**each) for each in exported["exchanges"]],
        "queues": [
            queue(**{**each, "bindings": [binding(**one) for one in each["bindings"]]}) for each in exported["queues"]
        ],
        "partitions": [
            {**partitioned(routing_key_pattern=None, exchange=None, backlog_queues=2), **each}
            for each in exported["partitions"]
        ],
    }
    found = planned(live, **again)
    assert (found.changes, found.conflicts, found.undeclared) == ([], [], [])


def test_an_export_has_a_hash_exchange_of_another_shape_as_it_is():
    live = built(partitions=[partitioned(partitions=3)])
    live["bindings"] = [each for each in live["bindings"] if each["destination"] != "ai.tasks.1"]
    exported = model.exported(live, "dead-letters", IGNORE)
    assert exported["partitions"] == []
    assert "ai.tasks" in [each["name"] for each in exported["exchanges"]]
    assert "ai.tasks.2" in [each["name"] for each in exported["queues"]]


@pytest.mark.parametrize("version", [OLD, NOW])
def test_what_the_role_declares_has_no_drift_when_it_is_there(version):
    intended = yaml.safe_load((ROLE / "defaults/main.yml").read_text(encoding="utf-8"))["rabbitmq_topology"]
    options = {
        "exchanges": [exchange(**each) for each in intended["exchanges"]],
        "queues": [
            queue(**{**each, "bindings": [binding(**one) for one in each["bindings"]]}) for each in intended["queues"]
        ],
        "partitions": [partitioned(**each) for each in intended["partitions"]],
    }
    live = built(version, **options)
    assert len(live["queues"]) == 16
    exported = model.exported(live, "dead-letters", IGNORE)
    assert differences({"rabbitmq_topology": intended}, {"rabbitmq_topology": exported}) == []
    live["queues"] = [each for each in live["queues"] if each["name"] != "health"]
    live["bindings"] = [each for each in live["bindings"] if each["destination"] != "training"]
    exported = model.exported(live, "dead-letters", IGNORE)
    found = differences({"rabbitmq_topology": intended}, {"rabbitmq_topology": exported})
    assert [(row["variable"], row["kind"]) for row in found] == [
        ("rabbitmq_topology.queues[health]", "missing"),
        ("rabbitmq_topology.queues[training].bindings", "different"),
    ]


def test_an_export_omits_the_bindings_of_celerys_delayed_delivery():
    live = built(queues=[queue("inference", bindings=[binding(exchange="tasks", routing_key="ai.inference")])])
    before = model.exported(live, "dead-letters", IGNORE)
    added = {"vhost": "/", "routing_key": "#.ai.inference", "arguments": {}}
    live["bindings"].append({**added, "source": "tasks", "destination": "inference", "destination_type": "queue"})
    assert model.exported(live, "dead-letters", IGNORE) != before
    live["bindings"].append(
        {**added, "source": "celery_delayed_delivery", "destination": "tasks", "destination_type": "exchange"}
    )
    assert model.exported(live, "dead-letters", IGNORE) == before


def test_the_role_knows_the_policies_that_are_made_here():
    known = yaml.safe_load((ROLE / "vars/main.yml").read_text(encoding="utf-8"))["__rabbitmq_own_policies"]
    assert tuple(known) == model.POLICIES


LIMITS = {"dead_letters_max_bytes": 4096, "dead_letters_max_messages": 50, "dead_letters_expiry_seconds": 60}


@pytest.mark.parametrize(("version", "mirrored"), [(OLD, False), (OLD, True), (NOW, False)])
def test_only_the_dead_letter_queue_is_limited_and_it_drops_its_oldest_messages(version, mirrored):
    policies = model.declared(wanted(mirrored=mirrored, **LIMITS), version).policies
    limits = {"max-length-bytes": 4096, "max-length": 50, "message-ttl": 60_000, "overflow": "drop-head"}
    assert [each["name"] for each in policies if re.search(each["pattern"], "dead-letters")] == ["sutazai-dead-letters"]
    assert [each["name"] for each in policies if "message-ttl" in each["definition"]] == ["sutazai-dead-letters"]
    assert limits.items() <= find(policies, "sutazai-dead-letters")["definition"].items()


@pytest.mark.parametrize("version", [OLD, NOW])
def test_a_released_topology_is_upgraded_in_place_and_is_healthy_until_then(version):
    found = planned(
        built(version, partitions=[partitioned()]), version, partitions=[partitioned(backlog_queues=2)], **LIMITS
    )
    assert found.conflicts == [] and not found.after_emptiness
    assert "change the policy sutazai-dead-letters in vhost /" in found.refinements
    assert sorted(change.says for change in found.changes) == sorted(found.refinements)
    created = {change.path.rpartition("/")[2] for change in found.changes if change.path.startswith("/api/queues/")}
    assert created == {f"ai.tasks.{partition}.backlog.{number}" for partition in range(10) for number in range(2)}
    assert {change.path.split("/")[5] for change in found.changes if change.method == "POST"} == {"tasks"}


def test_a_negative_number_of_backlog_queues_is_rejected():
    with pytest.raises(model.CannotDeclare, match=r"backlog_queues of the partitioned exchange ai\.tasks is -1"):
        model.declared(wanted(partitions=[partitioned(backlog_queues=-1)]), NOW)


def test_a_policy_that_removes_the_limits_of_the_dead_letters_is_reported():
    live, topology = built(**LIMITS), model.declared(wanted(**LIMITS), NOW)
    assert model.overridden_limits(live, topology) == []
    live["policies"].append({"vhost": "/", "name": "mine", "definition": {"max-length": 5}})
    for each in live["queues"]:
        each["policy"] = "mine"
    (warning,) = model.overridden_limits(live, topology)
    assert "dead-letters in vhost / lacks max-length-bytes, message-ttl, because the policy mine" in warning

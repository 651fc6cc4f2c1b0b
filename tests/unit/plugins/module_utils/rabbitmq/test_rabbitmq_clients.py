"""The users of the platform's own programs."""

from __future__ import annotations

import pathlib
import re

import yaml
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.clients import declared, users

ROOT = pathlib.Path(__file__).parents[5]
TOPOLOGY = yaml.safe_load((ROOT / "roles/rabbitmq/defaults/main.yml").read_text(encoding="utf-8"))["rabbitmq_topology"]
CLIENTS = {name: {"name": name, "password": f"of-{name}", "vhost": "/"} for name in ("celery", "flower", "autoscaler")}
CLIENTS["celery"]["reads"] = "dead-letters"


def test_each_client_gets_only_the_permissions_that_it_needs():
    events, control = r"^(celeryev.*|.*celery\.pidbox)$", r"celery.*|.*celery\.pidbox"
    work = rf"{control}|tasks|inference|health|processing|training|history|ai\.tasks\..*"
    workers = {
        "vhost": "/",
        "configure": f"^({control})$",
        "write": f"^({work})$",
        "read": rf"^({work}|dead\-letters)$",
    }
    assert {user["name"]: (user["tags"], user["permissions"]) for user in users(CLIENTS, TOPOLOGY, [])} == {
        "celery": ([], [workers]),
        "flower": ([], [{"vhost": "/", "configure": events, "write": events, "read": events}]),
        "autoscaler": (["management"], [{"vhost": "/", "configure": "^$", "write": "^$", "read": "^$"}]),
    }


def test_who_is_listed_or_has_no_password_is_left_out():
    clients = {**CLIENTS, "autoscaler": {**CLIENTS["autoscaler"], "password": ""}}
    assert [user["name"] for user in users(clients, TOPOLOGY, ["celery"])] == ["flower"]
    # One user for both has the rights of the first, who needs more.
    clients["flower"] = clients["celery"]
    (both,) = users(clients, TOPOLOGY, [])
    assert "inference" in both["permissions"][0]["read"]


def test_workers_reach_the_queues_that_are_declared_in_their_virtual_host():
    topology = {
        "queues": [{"name": "a.b"}, {"name": "gone", "state": "absent"}, {"name": "other", "vhost": "v"}],
        "partitions": [{"name": "by.agent", "partitions": 3}],
    }
    names = re.compile("|".join(f"(?:{pattern})$" for pattern in declared(topology, "/")))
    reached = [name for name in ("a.b", "a-b", "gone", "other", "by.agent.2", "by.agent") if names.match(name)]
    assert reached == ["a.b", "by.agent.2"]


def test_workers_reach_the_backlog_queues_of_any_name_pattern():
    topology = {"partitions": [{"name": "p", "partitions": 3, "routing_key_pattern": "p{partition}.tasks"}]}
    assert any(re.fullmatch(pattern, "p2.tasks.backlog.1") for pattern in declared(topology, "/"))

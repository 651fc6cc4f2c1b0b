"""The start of site.yml while a member of each store is down. A script stands in for the stores' commands."""

from __future__ import annotations

import hashlib
import json
import os
from pathlib import Path

import pytest
import yaml
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql import scram
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.objects import user_definition

from tests.integration.modules import ROOT
from tests.integration.noting_roles import Platform

STORES = ("rabbitmq", "redis", "postgresql", "qdrant")
GROUPS = {"platform_down": ["down"], "agents": ["client"], "swarm_managers": ["client"]}
PASSWORDS = ("celery_rabbitmq_password", "agent_redis_password", "celery_history_password", "qdrant_password")
OLD, NEW = "old-s\u00e9cret\u00a01", "new-secret"
MODEL = {"name": "first", "url": "http://127.0.0.1:1"}
OUTPUTS = {
    "rabbitmqctl": json.dumps({"users": [user_definition("celery", OLD, [])], "queues": [{"name": "model.first"}]}),
    "users.acl": f"user application on #0 #{hashlib.sha256(OLD.encode()).hexdigest()} ~*",
    "runuser": json.dumps({"history": scram.verifier("old-s\u00e9cret 1", b"salt")}),
    "qdrant.yaml": yaml.safe_dump({"service": {"api_key": "other", "alt_api_key": OLD}}),
}


@pytest.fixture
def platform(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Platform:
    groups = GROUPS | {store: ["down", "member"] for store in STORES}
    settings = {"celery_inference_backend": "http", "celery_models": [MODEL], "applications": [{"name": "shop"}]}
    passwords = dict.fromkeys(PASSWORDS, OLD) | {"celery_memory_password": NEW}
    made = Platform(tmp_path, "site", groups, {}, (), **settings, **passwords)
    for play in yaml.safe_load(made.playbook.read_text()):
        if (name := play["ansible.builtin.import_playbook"]) != "parts/check_skipped_stores.yml":
            tasks = [made.note(name)] if name in ("base.yml", "agents.yml") else []
            made.write(f"playbooks/{name}", [{"hosts": "client", "tasks": tasks}])
    for name, text in OUTPUTS.items():
        (tmp_path / name).write_text(text)
    (tmp_path / "timeout").write_text(f'#!/bin/sh\n[ "$2" = cat ] && shift\nexec cat "{tmp_path}/$(basename "$2")"\n')
    (tmp_path / "timeout").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    return made


def rejected(platform: Platform, *options: str, **variables: object) -> str:
    done = platform.run(None, *options, **variables)
    output = " ".join((done.stdout + done.stderr).split())
    assert done.returncode and "Nothing was changed. While down is down" in output, output
    assert platform.noted() == []
    assert NEW not in output and "SCRAM" not in output
    return output


def test_site_continues_if_the_stores_have_what_the_clients_need(platform: Platform) -> None:
    done = platform.run()
    assert (done.returncode, platform.noted()) == (0, ["base.yml", "agents.yml"]), done.stdout + done.stderr


def test_site_names_each_new_password_user_and_model(platform: Platform) -> None:
    changes = {"celery_models": [MODEL, MODEL | {"name": "second"}], "celery_memory_store": "postgresql"}
    output = rejected(platform, "--limit=client", "-v", **changes, **dict.fromkeys(PASSWORDS, NEW))
    for variable in (*PASSWORDS, "celery_memory_password"):
        assert f"does not accept {variable}" in output
    assert "no queue for the model second" in output and "model first" not in output


def test_site_stops_if_no_member_can_be_read(platform: Platform) -> None:
    (platform.directory / "rabbitmqctl").unlink()
    (platform.directory / "qdrant.yaml").unlink()
    output = rejected(platform, "--tags=workers", "--check", applications=[])
    assert "No member of RabbitMQ reports its users" in output
    assert "Qdrant" not in output, "only applications use Qdrant"


@pytest.mark.parametrize("name", ["agents", "workers"])
def test_a_clients_own_playbook_stops_too(platform: Platform, name: str) -> None:
    platform.playbook = platform.playbook.with_name(f"{name}.yml")
    first = yaml.safe_load((ROOT / f"playbooks/{name}.yml").read_text())[0]
    platform.write(f"playbooks/{name}.yml", [first, {"hosts": "client", "tasks": [platform.note(name)]}])
    assert "does not accept agent_redis_password" in rejected(platform, agent_redis_password=NEW)

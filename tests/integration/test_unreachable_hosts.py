"""Steps that go on without an unreachable host, with the any_errors_fatal of the recommended ansible.cfg."""

from __future__ import annotations

import socket

import pytest
import yaml

from tests.integration.modules import ROOT
from tests.integration.noting_roles import Platform, returning


@pytest.fixture
def down():
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        yield {"ansible_connection": "ssh", "ansible_host": "127.0.0.1", "ansible_port": closed.getsockname()[1]}


def run(platform, plays, variables_of_other):
    (platform.directory / "host_vars").mkdir()
    (platform.directory / "host_vars/other.yml").write_text(yaml.safe_dump(variables_of_other))
    platform.write("playbooks/test.yml", plays)
    return platform.run()


def noting(platform, hosts):
    return {"hosts": hosts, "tasks": [platform.note("{{ inventory_hostname }}")]}


@pytest.mark.parametrize(
    ("part", "plays", "group", "selection", "selected"),
    [
        ("choose_monitoring_host", 2, "monitoring", "monitoring_chosen", ["up"]),
        ("prepare_new_hosts", 1, "redis_removed", "scale_existing", ["up"]),
        ("prepare_new_hosts", 1, "redis", "scale_existing", []),
    ],
)
def test_the_other_hosts_are_selected(tmp_path, down, part, plays, group, selection, selected):
    platform = Platform(tmp_path, "test", {group: ["other", "up"]}, {}, platform_address="127.0.0.1")
    first = yaml.safe_load((ROOT / f"playbooks/parts/{part}.yml").read_text())[:plays]
    done = run(platform, [*first, noting(platform, selection)], down)
    assert (platform.noted(), done.returncode == 0) == (selected, bool(selected)), done.stdout + done.stderr


@pytest.mark.parametrize(
    ("state", "consent", "error"),
    [("down", True, ""), ("down", False, "is damaged"), ("up", True, "is damaged"), ("broken", True, "Repair that")],
)
def test_a_restore_skips_the_verification_only_with_consent(tmp_path, down, state, consent, error):
    variables = {
        "pgbackrest_restore_plan_only": True,
        "pgbackrest_restore_accept_data_loss": consent,
        "pgbackrest_repository_hosts": ["other"],
        "pgbackrest_members": [],
        "__pgbackrest_restored": {"backup": {"label": "full"}},
        **dict.fromkeys(
            ("pgbackrest_restore_repository_copy", "pgbackrest_stanza", "__pgbackrest_configuration_file"), ""
        ),
    }
    groups = {"postgresql": ["a", "b"], "backup": ["other"]}
    modules = {"pgbackrest_verify": returning(failed=True, msg="The backup is damaged.")}
    platform = Platform(tmp_path, "test", groups, modules, **variables)
    tasks = yaml.safe_load((ROOT / "roles/pgbackrest/tasks/restore.yml").read_text())
    platform.write("playbooks/verify.yml", [task for task in tasks if "block" in task])
    check = {"hosts": "postgresql", "tasks": [{"include_tasks": "verify.yml", "when": "inventory_hostname == 'a'"}]}
    other = {"down": down, "up": {}, "broken": {"ansible_python_interpreter": "/bin/false"}}[state]
    done = run(platform, [check, noting(platform, "postgresql")], other)
    assert sorted(platform.noted()) == ([] if error else ["a", "b"]), done.stdout + done.stderr
    assert error in done.stdout

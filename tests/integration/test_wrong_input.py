"""Wrong input to a playbook for a platform that serves, with the example of a production inventory: a sentence, and no host is reached."""

from __future__ import annotations

import pytest

from tests.integration.modules import run_ansible


@pytest.mark.parametrize(
    ("playbook", "variables", "says"),
    [
        ("backup", "backup_component=redsi", "backup_component is 'redsi'. Set it to"),
        ("restore", "restore_component=redsi", "restore_component is 'redsi'. Set it to"),
        ("replace_host", "replace_host=redis-99", "replace_host is 'redis-99', which is not in the inventory"),
        ("drain_host", "drain_host=redis-99", "drain_host is 'redis-99', which is not in the inventory"),
    ],
)
def test_wrong_input_is_told_before_anything_is_reached(playbook, variables, says):
    done = run_ansible(
        "ansible-playbook",
        "-i",
        "examples/inventory",
        f"playbooks/{playbook}.yml",
        "-e",
        variables,
        ANSIBLE_SSH_EXECUTABLE="/bin/false",
    )
    assert done.returncode == 2
    assert says in " ".join(done.stdout.replace("\\n", " ").split())
    assert "unreachable=1" not in done.stdout

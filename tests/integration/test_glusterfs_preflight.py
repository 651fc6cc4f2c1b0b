"""The preflight of the role glusterfs, with --limit and a member that is down."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.integration.noting_roles import Platform, returning
from tests.integration.test_second_controller import DOWN

BRICK = """
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule(argument_spec={"directory": {}}, supports_check_mode=True)
module.exit_json(members=[] if module.params["directory"] == "/empty" else ["c", "b", "a"], served_before=False)
"""


@pytest.mark.parametrize("directory", ["/full", "/empty"])
def test_a_member_that_is_down_stops_only_a_change_of_members(directory: str, tmp_path: Path) -> None:
    groups = {"volumes": ["a", "b", "c"], "agents": ["client"]}
    made = Platform(
        tmp_path,
        "role",
        groups,
        {"check_rules": returning()},
        parts=("roles/glusterfs",),
        glusterfs_data_directory="/full",
    )
    made.write("plugins/connection/down.py", DOWN)
    made.write("plugins/modules/glusterfs_brick.py", BRICK)
    preflight = {"ansible.builtin.import_role": {"name": "sutazai.platform.glusterfs", "tasks_from": "preflight"}}
    note = made.note("{{ inventory_hostname }} {{ __glusterfs_layout.order | join }}")
    made.write("playbooks/role.yml", [{"hosts": "all", "tasks": [preflight]}, {"hosts": "all", "tasks": [note]}])
    (tmp_path / "host_vars").mkdir()
    (tmp_path / "host_vars/b.yml").write_text("ansible_connection: sutazai.platform.down")
    (tmp_path / "host_vars/c.yml").write_text(f"glusterfs_data_directory: {directory}")
    done = made.run(None, "--limit=a,client")
    if directory == "/full":
        assert (done.returncode, sorted(made.noted())) == (0, ["a cba", "client cba"]), done.stdout + done.stderr
    else:
        assert done.returncode and "needs b, which is unreachable" in done.stdout, done.stdout + done.stderr
        assert made.noted() == []

"""The options of the real SSH connection plugin during and after an upload."""

import os
from contextlib import suppress

import pytest
from ansible.playbook.play_context import PlayContext
from ansible.plugins.loader import connection_loader
from ansible_collections.sutazai.platform.plugins.plugin_utils import ssh_compression

DENSE = os.urandom(2**20)


@pytest.mark.parametrize(
    ("block", "blocks", "variables", "compressed"),
    [
        pytest.param(DENSE, 32, {}, False, id="model"),
        pytest.param(DENSE, 1, {}, True, id="small"),
        pytest.param(b"text" * 2**18, 32, {}, True, id="text"),
        pytest.param(DENSE, 32, {"ansible_ssh_args": "-C -o ControlPersist=1h"}, True, id="own options"),
    ],
)
def test_only_a_large_dense_file_bypasses_the_shared_connection(tmp_path, block, blocks, variables, compressed):
    (tmp_path / "file").write_bytes(block * blocks)
    connection = connection_loader.get("ssh", PlayContext())
    variables = {
        "ansible_ssh_args": connection.option_definitions["ssh_args"]["default"],  # instead of the checkout's
        "ansible_ssh_common_args": "-o ProxyJump=bastion",
        "ansible_control_path_dir": str(tmp_path),
    } | variables
    connection.set_options(var_options=variables)

    def command():
        return b" ".join(connection._build_command("sftp", "sftp", "host")).decode()

    before = command()
    with suppress(ConnectionError), ssh_compression.suited_to(connection, str(tmp_path / "file")):
        during = command()
        raise ConnectionError
    assert (" -C " in during, "ControlPath" in during, "ProxyJump=bastion" in during) == (compressed, compressed, True)
    assert command() == before

"""The signing keys: from the inventory, or created once in the state directory."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible_collections.sutazai.platform.plugins.plugin_utils.stored_keys import IDENTITY, stored


def keys(**variables):
    return Templar(DataLoader(), variables).template(trust_as_template("{{ query('sutazai.platform.identity_keys') }}"))


def test_the_inventorys_keys_are_used_in_order(tmp_path):
    listed = [trust_as_template("{{ vault_key }}"), "a" * 32]
    found = keys(platform_identity_keys=listed, vault_key="b" * 32, platform_state_directory=str(tmp_path))
    assert found == ["b" * 32, "a" * 32]
    assert not list(tmp_path.iterdir())


@pytest.mark.parametrize("wrong", [[], None, "secret" * 6, ["secret"], ["secret " * 6], [10**40]])
def test_invalid_keys_are_rejected_without_being_shown(tmp_path, wrong):
    with pytest.raises(AnsibleError, match="platform_identity_keys must") as raised:
        keys(platform_identity_keys=wrong, platform_state_directory=str(tmp_path))
    assert "secret" not in str(raised.value)


def test_parallel_runs_create_one_private_key(tmp_path):
    with ThreadPoolExecutor(8) as pool:
        runs = [pool.submit(stored, str(tmp_path), IDENTITY, {}, True) for _ in range(8)]
        (key,) = {run.result()[0] for run in runs}
    assert keys(platform_state_directory=str(tmp_path)) == [key]
    assert [(path.name, path.stat().st_mode & 0o777) for path in tmp_path.iterdir()] == [("identity.keys", 0o600)]


def test_check_mode_reads_the_file_but_does_not_create_it(tmp_path):
    directory = tmp_path / "state"
    assert len(keys(platform_state_directory=str(directory), ansible_check_mode=True)) == 1
    assert not directory.exists()
    created = keys(platform_state_directory=str(directory), __pki_keys={"unused": ["identity.keys"]})
    assert keys(platform_state_directory=str(directory), ansible_check_mode=True) == created


def test_an_empty_file_is_not_replaced(tmp_path):
    (tmp_path / "identity.keys").touch()
    with pytest.raises(AnsibleError, match="must list at least one key"):
        keys(platform_state_directory=str(tmp_path))


def test_a_state_directory_is_required():
    with pytest.raises(AnsibleError, match="Set platform_state_directory or platform_identity_keys"):
        keys()


def test_a_key_that_hosts_may_use_is_not_created(tmp_path):
    with pytest.raises(AnsibleError, match="Copy platform_state_directory"):
        keys(platform_state_directory=str(tmp_path))
    with pytest.raises(AnsibleError, match="Copy platform_state_directory"):
        stored(str(tmp_path), IDENTITY, {"__pki_keys": {"unused": []}}, unused=True)
    assert not list(tmp_path.iterdir())

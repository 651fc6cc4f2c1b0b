"""playbooks/scale_fabio.yml as it is, over roles that only note what they were asked for."""

from __future__ import annotations

import pytest

from tests.integration.noting_roles import Platform


@pytest.fixture
def platform(tmp_path):
    # fabio-2 is to stay, and was forgotten in the other group.
    made = Platform(
        tmp_path, "scale_fabio", {"fabio": ["fabio-1", "fabio-2"], "fabio_removed": ["fabio-2", "old-1", "old-2"]}, {}
    )
    for name in ("main", "restart", "retire"):
        made.write(f"roles/fabio/tasks/{name}.yml", [made.note(f"{name} {{{{ inventory_hostname }}}}")])
    made.write("roles/firewall/tasks/main.yml", [])
    made.write("roles/fabio/tasks/verify.yml", made.verify({}))
    made.write("roles/fabio/vars/main.yml", {"__fabio_service": {"restart_needed": False}})
    return made


def test_nobody_goes_while_one_that_stays_does_not_serve(platform):
    assert platform.run(unhealthy="fabio-1").returncode != 0
    assert [line for line in platform.noted() if line.startswith("retire")] == []


@pytest.mark.parametrize(("gone", "retired"), [([], ["old-1", "old-2"]), (["old-1"], ["old-2"])])
def test_new_hosts_serve_before_old_ones_go_one_after_the_other(platform, gone, retired):
    platform.take_down(*gone)
    platform.passes()
    assert platform.noted()[2:] == [f"retire {host}" for host in retired]

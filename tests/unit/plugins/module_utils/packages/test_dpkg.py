"""What dpkg's records say of packages."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.packages import dpkg, dpkg_work
from ansible_collections.sutazai.platform.plugins.modules import upgrade_info

STATUS = """Package: redis-server
Status: install ok installed
Architecture: amd64
Version: 5:8.0.2-3
Description: server
 Package: not-a-field
Conffiles:
 /etc/redis/redis.conf 0123

Package: gone
Status: deinstall ok config-files
Version: 1.0

Package: half
Status: install ok half-configured
Version: 2.0

Package: held
Status: hold ok installed
Version: 3.0

Package: libc6
Status: install ok installed
Architecture: amd64
Version: 2.41

Package: libc6
Status: deinstall ok config-files
Architecture: i386
Version: 2.40
"""


@pytest.mark.parametrize(
    ("wanted", "missing"),
    [
        (["redis-server"], []),
        (["redis-server:amd64"], []),
        (["redis-server=5:8.0.2-3"], []),
        (["redis-server=5:8.0.3-1"], ["redis-server=5:8.0.3-1"]),
        (["held", "libc6"], []),
        (["gone", "half", "unknown", "redis-server"], ["gone", "half", "unknown"]),
        (["not-a-field"], ["not-a-field"]),
        ([], []),
    ],
)
def test_missing(wanted, missing):
    assert dpkg.missing(wanted, STATUS) == missing


@pytest.mark.parametrize(
    ("updates", "interrupted"), [([], False), (["tmp.i"], False), (["0001"], True), (["tmp.i", "0000"], True)]
)
def test_interrupted(updates, interrupted):
    assert dpkg.interrupted(updates) is interrupted


def test_all_that_comes_is_named():
    said = """Reading package lists...
The following additional packages will be installed:
  liblua5.1-0
The following NEW packages will be installed:
  liblua5.1-0 redis-server
  redis-tools
0 upgraded, 3 newly installed, 0 to remove and 0 not upgraded.
"""
    assert dpkg.announced(said) == ["liblua5.1-0", "redis-server", "redis-tools"]
    assert dpkg.announced("redis-server is already the newest version.") == []


def test_a_new_index_helps_only_where_a_package_is_not_to_be_had():
    assert dpkg.index_is_old("E: Failed to fetch http://deb.debian.org/x.deb  404  Not Found")
    assert dpkg.index_is_old("E: Unable to locate package redis-server")
    assert not dpkg.index_is_old("E: Sub-process /usr/bin/dpkg returned an error code (1)")


@pytest.mark.parametrize("call", [dpkg_work.update_index, lambda module: upgrade_info.run(module, ["apt-get"], "Plan")])
def test_an_apt_error_has_the_end_of_both_streams(call):
    module = Mock(params={"lock_timeout_seconds": 0}, fail_json=Mock(side_effect=SystemExit))
    module.run_command.return_value = (100, "Get\n" * 999 + "the cause\n", "W: old\n" * 999 + "E: the summary\n")
    with pytest.raises(SystemExit):
        call(module)
    message = module.fail_json.call_args.kwargs["msg"]
    assert "the cause" in message and "E: the summary" in message and len(message) < 2000

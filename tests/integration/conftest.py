"""What runs beside what: the tests wait for servers most of the time, so files run in parallel, those that share the lab one after another."""

from __future__ import annotations

from pathlib import PurePath

import pytest
from xdist.scheduler import LoadScopeScheduling

from tests.tools.stages import STOPS_MEMBERS, TALK_TO_THE_LAB

SHARE_THE_LAB = tuple(PurePath(path).name for path in (*TALK_TO_THE_LAB, STOPS_MEMBERS))
# They begin, or one of them would go on alone when all others have ended. Those that wait most come first: at the end, when no other tests
# run beside these, the processors need work.
LONGEST = (
    *SHARE_THE_LAB,
    "test_rabbitmq_scaling.py",
    "test_postgresql_restore.py",
    "test_redis_sentinel.py",
    "test_monitoring_roles.py",
    "test_consul_scaling.py",
    "test_redis_scaling.py",
    "test_migration.py",
    "test_migration_rabbitmq.py",
    "test_pgbackrest_repositories.py",
    "test_patroni_modules.py",
    "test_failover_probe.py",
    "test_consul_modules.py",
    "test_haproxy_role.py",
    "test_gateway_envoy.py",
    "test_python_environment.py",
    "test_rotate_secrets.py",
    "test_rolling_upgrade.py",
    "test_rolling_reboot.py",
)


class ByFile(LoadScopeScheduling):
    """In place of --dist loadgroup, which groups nothing with pytest 9.2: xdist 3.8 writes the group where pytest no longer reads it."""

    def _split_scope(self, nodeid: str) -> str:
        file = PurePath(nodeid.split("::")[0]).name
        return "lab" if file in SHARE_THE_LAB else file


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    items.sort(key=lambda item: LONGEST.index(item.path.name) if item.path.name in LONGEST else len(LONGEST))


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_make_scheduler(config: pytest.Config, log) -> ByFile:
    config.option.loadscopereorder = False  # else files with the most tests begin, and those with the longest end
    return ByFile(config, log)

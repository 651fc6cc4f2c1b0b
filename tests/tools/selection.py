"""Gives each test one marker, which decides where the test runs. Both test environments import this module."""

from __future__ import annotations

from collections.abc import Collection
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path

import pytest

CHECKOUT = Path(__file__).resolve().parents[2]
MARKERS = {
    "quick": "needs no root, server or system package; runs in `make test`",
    "ci": "guards data or access with a server, a system package or a slow start; runs in `make ci`",
    "operations": "runs in the suite operations",
    "stores": "runs in the suite stores",
    "runtime": "runs in the suite runtime",
    "lab": "needs an installed lab",
}
#: The markers that a test can set itself.
NEEDS = {"slow": "takes several seconds", "servers": "needs root, a server or a system package"}
#: A test is not quick if it has one of those markers or a `skipif` condition, or uses one of these fixtures.
SERVER_FIXTURES = {
    "runtime/tests/": {"broker", "redis_settings", "memory_server", "master_and_replica", "consul", "real_servers"},
    "runtime/tests/autoscaler/": {"agent"},
    "tests/unit/roles/test_application_redis.py": {"server"},
    "tests/unit/roles/test_odd_passwords.py": {"redis"},
}
#: Marker, folder and entries. An entry is `file` for test_file.py, or `file:text` for its tests whose names contain the text.
#: The first match applies. Other tests are `ci` in tests/integration, and `quick` elsewhere.
TABLE = (
    ("lab", "tests/e2e", "*"),
    ("lab", "tests/integration", "postgresql_partition rabbitmq_modules missing_member"),
    (
        "ci",
        "tests/integration",
        """
        migration_postgresql_target:never_replaced migration_postgresql_release:drops_nothing
        offsite:cannot_replace offsite:unknown_ca offsite:flipped_byte recovery_redis:last_replica
        redis_sentinel:forms_once redis_sentinel:two_masters haproxy_role:TestWithConsumers pki_authority:another_passphrase
        rotate_secrets:former_tokens_stay rotate_secrets:broker_keeps offsite:expiry_keeps
        migration_vectors:fence_on_another_server migration:one_operator migration:changed_inputs
        application_backups:missing_mount application_backups:both_credentials run_guard:simultaneous run_guard:old_commit
        run_guard:revoked_key
        """,
    ),
    (
        "stores",
        "tests/integration",
        """
        ageing application_backups consul_keyring consul_scaling consul_versions failover_probe migration migration_neo4j
        migration_postgresql_* migration_rabbitmq migration_store_relay migration_vectors neo4j_* offsite
        patroni_* pgbackrest_on_members pgbackrest_repositories postgresql_additions postgresql_upgrade qdrant rabbitmq_scaling
        rabbitmq_transfer recovery_redis
        redis_hand_over redis_modules redis_role redis_scaling redis_sentinel
        """,
    ),
    (
        "operations",
        "tests/integration",
        """
        acme_certificates alert_rules application_builds application_company autoscaler_role bundle_* celery_role drain_host drift_and_export envoy_* fabio_role
        failover_fault failover_platform fresh_clone gateway_envoy haproxy_role host_patterns installed_collection kong_* mesh_outlier monitoring_roles
        new_inventory_playbook pki_authority preflight_downloads preflight_network preflight_playbook
        preflight_releases_playbook probe python_environment rebuild_playbook registry resolver_owners retire rolling_*
        rotate_broker_password rotate_secrets rotate_tokens scale_* status status_queries tags upgrade_modules verify_*
        run_guard virtual_address warm_workers wrong_input
        """,
    ),
    ("operations", "tests/quality", "add_a_role examples:ansible_takes status_page_lint"),
    ("operations", "tests/unit", "inline_worker dashboards:promql"),
    (
        "ci",
        "tests/unit",
        """
        application_postgresql:units_are_valid artifact:zstandard chroma_restore failure_bundle
        new_inventory odd_passwords:pgbackrest_encrypts preflight_messages *_role:systemd_takes
        """,
    ),
    (
        "ci",
        "runtime/tests",
        """
        database_login erasure gauges:with_tls host_client http_client:renewed_certificates memory memory_move
        model_servers:hosts_certificate partition_worker:loses_no_task partition_worker:answered_once
        partition_worker:dead_letter partition_worker:wait_for_redis partitioning_broker history_servers
        tasks_broker:killed_worker tasks_broker:queue_is_missing tasks_broker:its_certificate
        redis_copier_following redis_copier_gates
        budgets:while_the_master_fails budgets:needs_the_replica budgets:shares_its_tokens sentinel:before_a_replica_has_it
        """,
    ),
    (
        "runtime",
        "runtime/tests",
        """
        admission anthropic agent_balancing agent_process agent_queue chat decision model_clients partition_worker processes public_modules
        rabbitmq redis_copier registrar request_properties result_budget sentinel slow_requests tasks_broker tracing usage_control wheel
        broker_failover:celery_worker heartbeat:_process_
        """,
    ),
)


def matches(path: str, folder: str, entry: str) -> bool:
    """Whether an entry of the table refers to the file."""
    return path.startswith(f"{folder}/") and fnmatchcase(Path(path).stem.removeprefix("test_"), entry.partition(":")[0])


@cache
def entries_of(path: str) -> list[tuple[str, str]]:
    """The marker and the text of each entry for a file."""
    return [
        (marker, entry.partition(":")[2])
        for marker, folder, entries in TABLE
        for entry in entries.split()
        if matches(path, folder, entry)
    ]


def marker_of(path: str, test: str = "", fixtures: Collection[str] = (), demanding: bool = False) -> str:
    for marker, text in entries_of(path):
        if text in test:
            return marker
    server = any(path.startswith(start) and names.intersection(fixtures) for start, names in SERVER_FIXTURES.items())
    return "ci" if server or demanding or path.startswith("tests/integration/") else "quick"


def files(marker: str, *folders: str) -> list[str]:
    """The files that can have tests with the marker. Naming them saves each worker the import of all others."""
    paths = (str(path.relative_to(CHECKOUT)) for folder in folders for path in (CHECKOUT / folder).rglob("test_*.py"))
    return sorted(
        path for path in paths if marker in {marker_of(path), marker_of(path, demanding=True), *dict(entries_of(path))}
    )


def pytest_configure(config: pytest.Config) -> None:
    for name, description in (MARKERS | NEEDS).items():
        config.addinivalue_line("markers", f"{name}: {description}")


def pytest_itemcollected(item: pytest.Item) -> None:
    path, test = str(item.path.resolve().relative_to(CHECKOUT)), item.nodeid.partition("::")[2]
    demanding = any(item.get_closest_marker(name) for name in ("skipif", *NEEDS))
    item.add_marker(marker_of(path, test, getattr(item, "fixturenames", ()), demanding))

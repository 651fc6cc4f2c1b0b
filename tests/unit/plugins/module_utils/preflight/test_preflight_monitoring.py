"""Preflight's rules about the probe, the dead man's switch, Grafana and the disks of the monitoring hosts."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import disk, host_state, watching
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.model import Host, Inventory

GIB = 2**30


def platform(**groups: dict) -> Inventory:
    hosts = {name: Host(name, (name,), ("haproxy",), values=values, raw=values) for name, values in groups.items()}
    return Inventory(hosts, {name: [name] for name in groups}, {})


def kinds(problems: list) -> list[str]:
    return ["warning" if problem.warning else "error" for problem in problems]


@pytest.mark.parametrize(
    ("key", "keys", "expected"),
    [
        ("probe", ["client", "probe"], []),
        ("probe", ["client"], ["error"]),
        ("probe", ["probe"], ["warning"]),
        ("", ["client"], ["warning"]),
        ("", None, []),
    ],
)
def test_the_probes_key_must_belong_to_a_consumer(key, keys, expected):
    routes = {"consumers": [{"name": each, "keys": [each]} for each in keys]} if keys else {}
    inventory = platform(
        monitoring={"prometheus_probe_key": key}, gateways={"gateway_routes": routes}, load_balancers={}
    )
    assert kinds(watching.probe_key(inventory)) == expected


@pytest.mark.parametrize(
    ("url", "address", "expected"),
    [("", "", ["warning"]), ("https://a.example.com", "", []), ("", "a.example.com", [])],
)
def test_a_companys_certificate_needs_its_name(url, address, expected):
    edge = {"haproxy_tls_cert_file": "/etc/ssl/edge.pem", "platform_edge_url": url, "platform_edge_address": address}
    assert kinds(watching.probe_name(platform(monitoring={}, load_balancers=edge))) == expected


@pytest.mark.parametrize(("settings", "expected"), [({}, ["warning"]), ({"database": {"type": "postgres"}}, [])])
def test_two_grafana_hosts_need_a_shared_database(settings, expected):
    inventory = platform(grafana={"grafana_settings": settings}, other={})
    assert watching.several_grafanas(inventory) == []
    inventory.groups["grafana"].append("other")
    assert kinds(watching.several_grafanas(inventory)) == expected


def test_the_retention_of_all_roles_on_one_disk_is_added_up(tmp_path):
    values = {
        "prometheus_retention_max_bytes": 10 * GIB,
        "prometheus_data_directory": "/a",
        "victorialogs_retention_max_bytes": 5 * GIB,
        "victorialogs_data_directory": "/b",
    }
    host = Host("m", ("monitoring",), ("prometheus", "victorialogs"), values=values)
    plan = {"retention": disk.retention(Inventory({"m": host}, {}, {}), host)}

    def problems(devices: tuple[int, int], size: int = 16000) -> list:
        found = {path: {"device": device, "size_mb": size} for path, device in zip(("/a", "/b"), devices, strict=True)}
        return disk.shared_disks("m", plan, {"file_systems": found})

    assert problems((1, 2)) == []
    (problem,) = problems((1, 1))
    assert "15360 MB on a file system of 16000 MB: prometheus 10240 MB, victorialogs 5120 MB" in str(problem)
    assert problem.warning and [each.warning for each in problems((1, 2), 11000)] == [False]
    assert host_state.file_system(str(tmp_path / "not" / "yet")) == host_state.file_system(str(tmp_path))


@pytest.mark.parametrize(
    ("size_gb", "changes", "warned"),
    [(30, {}, False), (80, {}, False), (25, {}, True), (80, {"pgbackrest_max_disk_percent": 50}, True)],
)
def test_the_budgets_of_a_new_inventory_fit_the_smallest_disk(size_gb, changes, warned):
    example = Path(__file__).resolve().parents[5] / "examples/inventory/group_vars/all/disk.yml"
    values = {"prometheus_retention_max_bytes": 10 * GIB, "victorialogs_retention_max_bytes": 5 * GIB}
    roles = ("prometheus", "victorialogs", "patroni", "pgbackrest", "redis", "celery")
    host = Host("m", ("backup",), roles, values=values | yaml.safe_load(example.read_text()) | changes)
    stores = disk.retention(Inventory({"m": host}, {}, {}), host)
    found = {store["directory"]: {"device": 1, "size_mb": size_gb * 10**9 // 2**20} for store in stores.values()}
    problems = disk.shared_disks("m", {"retention": stores}, {"file_systems": found})
    assert [problem.warning for problem in problems] == [True] * warned
    assert all(f"{name} " in str(problem) for problem in problems for name in ("history", "pgbackrest", "Redis"))

import ipaddress

import pytest

from lab import checks, command, engine, kernel, nodes, settings
from lab.console import Console
from lab.errors import LabError
from lab.inventory import Host

SUBNET = ipaddress.IPv4Network("10.203.0.0/24")


def interface(name, address, prefix=24):
    return {"ifname": name, "addr_info": [{"family": "inet", "local": address, "prefixlen": prefix}]}


@pytest.mark.parametrize(
    ("addresses", "routes", "expected"),
    [
        ([], [], 0),
        ([interface("eth0", "192.0.2.2")], [{"dst": "default", "dev": "eth0"}], 0),
        ([interface("sutazai-lab", "10.203.0.1")], [{"dst": "10.203.0.0/24", "dev": "sutazai-lab"}], 0),
        ([], [{"type": "unreachable", "dst": "10.203.0.0/24"}], 0),
        ([interface("tun0", "10.203.0.9")], [{"dst": "10.203.0.0/24", "dev": "tun0"}], 1),
        ([interface("eth0", "10.1.2.3", 8)], [], 1),
        ([], [{"dst": "10.203.0.128/25", "dev": "vpn"}], 1),
        ([], [{"dst": "10.203.0.7", "dev": "vpn"}], 1),
        ([], [{"type": "unreachable", "dst": "10.0.0.0/8"}], 1),
    ],
)
def test_who_else_uses_the_subnet(addresses, routes, expected):
    conflicts = checks.subnet_conflicts(SUBNET, "sutazai-lab", addresses, routes)
    assert len(conflicts) == expected, conflicts


def test_a_used_subnet_is_refused_with_the_way_out():
    with pytest.raises(LabError, match="tun0") as caught:
        checks.require_free_subnet(SUBNET, ["interface tun0 has 10.203.0.9/24"])
    assert "LAB_SUBNET=" in caught.value.way_out


@pytest.mark.parametrize("subnet", ["10.77.0.1/24", "nonsense", "10.77.0.0/28", "1.1.1.0/24"])
def test_an_invalid_small_or_public_subnet_is_refused(tmp_path, subnet):
    with pytest.raises(LabError, match=f"LAB_SUBNET={subnet}"):
        settings.load(tmp_path, {"LAB_SUBNET": subnet})


def test_too_little_memory_is_refused():
    checks.require_memory(8 * checks.GIB, 6 * checks.GIB, 16)
    with pytest.raises(LabError, match=r"2\.0 GiB of memory are available, but 16 hosts need 6\.0 GiB") as caught:
        checks.require_memory(2 * checks.GIB, 6 * checks.GIB, 16)
    assert "HOSTS=" in caught.value.way_out


def test_too_little_disk_is_refused():
    with pytest.raises(LabError, match="/var/lib/docker") as caught:
        checks.require_disk("/var/lib/docker", checks.GIB, 2 * checks.GIB)
    assert "LAB_CACHE=" in caught.value.way_out


def test_available_memory_is_read():
    assert checks.memory_available("MemTotal: 9 kB\nMemAvailable:    2048 kB\n") == 2048 * 1024


def test_kernel_limits_are_only_raised():
    name = "fs/inotify/max_user_instances"
    assert kernel.too_low({name: 128}) == {name: kernel.WANTED[name]}
    assert kernel.too_low({name: 10**6}) == {}
    assert kernel.too_low({}) == {}


def test_a_host_is_never_privileged_and_has_limited_memory(tmp_path):
    arguments = nodes.create_arguments(settings.load(tmp_path, {}), Host("redis-1", 31, ("redis",)), "image")
    assert "--privileged" not in arguments
    assert arguments[arguments.index("--memory") + 1] == "2048m"


def test_a_failed_command_stops_the_lab(tmp_path):
    with pytest.raises(LabError, match="Building failed"):
        command.run(Console(tmp_path, "up", 1), ["false"], failure="Building failed.")


@pytest.mark.parametrize(
    ("pid", "state", "expected"),
    [
        ("12\n", "12 (dockerd) S 1 12", False),
        ("12\n", "12 (dockerd) Z 1 12", True),
        ("12\n", "12 (bash) S 1 12", True),
        ("12\n", None, True),
        ("", None, True),
    ],
)
def test_a_pid_file_of_another_life_is_stale(tmp_path, pid, state, expected):
    pid_file = tmp_path / "docker.pid"
    pid_file.write_text(pid)
    if state:
        (tmp_path / "12").mkdir()
        (tmp_path / "12" / "stat").write_text(state)
    assert engine.stale(pid_file, "dockerd", proc=tmp_path) is expected

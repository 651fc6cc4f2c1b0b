"""The role glusterfs on four hosts of its own, through faults and changes of members. The tests run in order."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from lab import converge, image, keys, nodes
from lab.console import Console
from tests.e2e.ledger import eventually
from tests.tools import molecule_hosts
from tests.tools.molecule import as_in_the_lab
from tests.tools.run import CHECKOUT

MOUNT, DATA = "/srv/sutazai-volumes", "/var/lib/sutazai-volumes"
CHECKSUMS = "cd {} && find files -type f -exec sha256sum {{}} + | sort"
CUT_OFF = "ip route {} blackhole {}"
BLAME = """
import os, pathlib, struct, sys, uuid
brick, own, number = pathlib.Path(sys.argv[1]), sys.argv[2], sys.argv[3]
file = brick / "files/split"
file.write_text(number)
for other in {"copy-0", "copy-1", "copy-2"} - {own}:
    os.setxattr(file, f"trusted.afr.{other}", struct.pack(">3I", 1, 0, 0))
(brick / ".glusterfs/indices/xattrop" / str(uuid.UUID(bytes=os.getxattr(file, "trusted.gfid")))).touch()
"""


class Hosts:
    def __init__(self, directory: Path) -> None:
        self.directory, self.settings, self.members = directory, molecule_hosts.lab_settings(), [0, 1, 2]
        self.console = Console(self.settings.directory, "volumes", 1)
        self.all = molecule_hosts.parse_hosts(json.dumps([{"name": f"molecule-volumes-{n}"} for n in range(4)]), "13")

    def container(self, number: int) -> str:
        return self.settings.container(self.all[number].name)

    def attempt(self, number: int, command: str) -> subprocess.CompletedProcess[str]:
        arguments = ["docker", "exec", self.container(number), "bash", "-ec", command]
        return subprocess.run(arguments, capture_output=True, text=True, timeout=300, check=False)

    def run(self, number: int, command: str) -> str:
        done = self.attempt(number, command)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def start(self) -> None:
        plain = image.ensure(self.console, self.settings, "trixie")
        nodes.ensure(self.console, self.settings, self.all, {host.name: plain for host in self.all})
        nodes.wait_for_ssh(self.console, self.settings, self.all)

    def play(self, *arguments: str, entries=("glusterfs/main", "glusterfs/verify"), fails=False, clients=4) -> str:
        names = [host.name for host in self.all]
        variables = {
            "ansible_host": "{{ platform_address }}",
            "ansible_user": "root",
            "ansible_ssh_private_key_file": str(keys.controller_key(self.settings)),
            "ansible_ssh_common_args": f"-o UserKnownHostsFile={self.settings.directory}/ssh/known_hosts",
            "glusterfs_clients": names[:clients],
            "glusterfs_heal_seconds": 120,
        }
        inventory = {
            "all": {"hosts": dict.fromkeys(names), "vars": variables},
            "volumes": {"hosts": dict.fromkeys(names[number] for number in self.members)},
        }
        tasks = [
            {"include_role": {"name": f"sutazai.platform.{role}", "tasks_from": entry}}
            for role, entry in (each.split("/") for each in entries)
        ]
        (self.directory / "hosts.json").write_text(json.dumps(inventory))
        (self.directory / "play.yml").write_text(json.dumps([{"hosts": "all", "tasks": tasks}]))
        command = [Path(sys.executable).with_name("ansible-playbook"), self.directory / "play.yml", *arguments]
        command += ["-i", molecule_hosts.GROUP_VARS.parents[1], "-i", self.directory / "hosts.json"]
        environment = {**os.environ, **as_in_the_lab(converge.environment(self.settings)), "ANSIBLE_TIMEOUT": "20"}
        done = subprocess.run(
            command, cwd=CHECKOUT, env=environment, input="", capture_output=True, text=True, check=False
        )
        assert bool(done.returncode) == fails, done.stdout[-4000:] + done.stderr[-2000:]
        return " ".join(done.stdout.split())

    def write(self, number: int, name: str) -> None:
        folder = f"{MOUNT}/files/{name}/nested"
        self.run(
            number,
            f"mkdir -p {folder}; for n in $(seq 10); do dd if=/dev/urandom of={folder}/$n count=4 conv=fsync; done",
        )

    def assert_complete(self, expected: str) -> None:
        """Reads the bricks before the mounts, because a read through a mount could heal a file."""
        assert expected
        for number in range(4):
            self.run(number, "sutazai-volumes health --wait 120")
        assert [self.run(number, CHECKSUMS.format(f"{DATA}/brick")) for number in self.members] == [expected] * 3
        assert [self.files(number) for number in range(4)] == [expected] * 4

    def files(self, number: int) -> str:
        return self.run(number, CHECKSUMS.format(MOUNT))


@pytest.fixture(scope="module")
def hosts(tmp_path_factory):
    made = Hosts(tmp_path_factory.mktemp("volumes"))
    for step in ("docker", "image", "mirror", "artifacts", "hosts"):
        molecule_hosts.STEPS[step](made.console, made.settings, made.all)
    made.play(entries=["base/main", "pki/main"])
    yield made
    if not os.environ.get("KEEP"):
        molecule_hosts.destroy(made.console, made.settings, made.all)


def test_check_mode_passes_and_a_second_run_changes_nothing(hosts):
    hosts.play("--check")
    hosts.play()
    hosts.members.reverse()
    assert hosts.play().count("changed=0 ") == 4
    hosts.write(3, "first")
    hosts.assert_complete(hosts.files(3))


def test_locks_and_appends_work_between_hosts(hosts):
    hosts.run(0, f"cd {MOUNT}; echo 0 > counter; : > log")
    script = f"""cd {MOUNT}; for n in $(seq 25); do
        flock lock sh -c 'echo $(($(cat counter) + 1)) > counter'; echo $HOSTNAME-$n >> log; done"""
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda number: hosts.run(number, script), range(4)))
    assert hosts.run(1, f"cat {MOUNT}/counter") == "100\n"
    assert len(set(hosts.run(1, f"cat {MOUNT}/log").split())) == 100


def test_a_host_that_is_cut_off_loses_its_lock_and_cannot_write(hosts):
    hosts.run(0, f"systemd-run --collect flock {MOUNT}/lock sleep 100")
    eventually(lambda: hosts.attempt(1, f"flock --nonblock {MOUNT}/lock true").returncode, "the lock")
    others = [hosts.settings.address(host.index) for host in hosts.all[1:]]
    hosts.run(0, "; ".join(CUT_OFF.format("add", address) for address in others))
    start = time.monotonic()
    try:
        hosts.write(1, "partition")
        hosts.run(1, f"flock --timeout 80 {MOUNT}/lock true")
        print(f"Writes and the lock were available after {time.monotonic() - start:.0f} s.")
        assert hosts.attempt(0, f"echo lost > {MOUNT}/files/first/nested/1").returncode
        assert "is down" in hosts.attempt(1, "sutazai-volumes health").stderr
        expected = hosts.files(1)
    finally:
        hosts.run(0, "; ".join(CUT_OFF.format("del", address) for address in others))
    hosts.assert_complete(expected)


def test_with_a_host_down_the_others_are_configured_but_not_restarted(hosts):
    subprocess.run(["docker", "kill", hosts.container(1)], check=True)
    hosts.write(3, "killed")
    hosts.play("--limit", f"!{hosts.all[1].name}")
    restart = ("--limit", hosts.all[0].name, "-e", "glusterfs_wait_seconds=1")
    assert "is down" in hosts.play(*restart, entries=["glusterfs/restart"], fails=True)
    expected = hosts.files(3)
    hosts.start()
    hosts.assert_complete(expected)


def test_running_processes_use_a_new_ca(hosts):
    shutil.rmtree(hosts.settings.directory / "state/pki")
    for number in range(4):
        hosts.run(number, "rm -r /etc/sutazai/pki")
    hosts.play(entries=["pki/main"])
    hosts.play("--limit", hosts.all[0].name, entries=["glusterfs/restart"])
    hosts.assert_complete(hosts.files(3))


def test_a_host_with_a_valid_certificate_needs_to_be_a_client(hosts):
    hosts.play(entries=["glusterfs/main"], clients=3)
    eventually(lambda: hosts.attempt(3, f"ls {MOUNT}/files").returncode, "the rejection")
    hosts.play()


def test_one_survivor_fills_two_new_disks_only_with_consent(hosts):
    expected = hosts.files(3)
    for number in (0, 1):
        hosts.run(number, f"systemctl stop sutazai-volumes-brick; rm -r {DATA}")
    assert "Mount the missing disks" in hosts.play(fails=True)
    hosts.play("-e", f"glusterfs_new_disks={hosts.all[0].name},{hosts.all[1].name}")
    hosts.assert_complete(expected)


def test_a_copy_moves_to_another_host_under_writes_and_the_old_copy_is_rejected(hosts):
    script = f"exec > {MOUNT}/files/open; while [ ! -e /run/stop ]; do echo $((++n)); sleep 0.2; done; echo $n >&2"
    with ThreadPoolExecutor() as pool:
        writer = pool.submit(hosts.attempt, 1, script)
        try:
            hosts.members = [1, 2, 3]
            hosts.play()
        finally:
            hosts.run(1, "touch /run/stop")
    written = range(1, int(writer.result().stderr) + 1)
    assert hosts.run(2, f"cat {MOUNT}/files/open").split() == list(map(str, written))
    hosts.assert_complete(hosts.files(2))
    hosts.members = [0, 1, 2]
    assert "outdated" in hosts.play(fails=True)
    hosts.members = [1, 2, 3]


def test_the_files_return_after_all_hosts_lose_power(hosts):
    hosts.write(0, "power")
    expected = hosts.files(0)
    subprocess.run(["docker", "kill", *map(hosts.container, range(4))], check=True)
    hosts.start()
    hosts.assert_complete(expected)
    metrics = hosts.run(1, "systemctl start sutazai-volumes-metrics; cat /var/lib/sutazai-metrics/volumes.prom")
    assert metrics == "sutazai_volumes_connected_copies 3\nsutazai_volumes_unhealed_files 0\n"


def test_the_manuals_remedy_ends_a_split_brain(hosts):
    """A quorum prevents this state, so the test writes the marks with which each copy blames the others."""
    hosts.run(0, f"echo old > {MOUNT}/files/split; sync {MOUNT}/files/split")
    for number in hosts.members:
        hosts.run(number, "systemctl stop sutazai-volumes-heal sutazai-volumes-brick")
        own = hosts.run(number, "grep -om1 'copy-[0-9]' /etc/sutazai/glusterfs/brick.vol").strip()
        hosts.run(number, f"python3 - {DATA}/brick {own} {number} <<'END'\n{BLAME}END")
    for number in hosts.members:
        hosts.run(number, "systemctl start sutazai-volumes-brick sutazai-volumes-heal")
    assert "split-brain" in hosts.attempt(0, "sutazai-volumes health --wait 15").stderr
    assert hosts.attempt(0, f"cat {MOUNT}/files/split").returncode
    listed, chosen = hosts.run(0, "sutazai-volumes heal"), hosts.members[1]
    assert "/files/split - Is in split-brain" in listed
    (brick,) = [word for word in listed.split() if word.startswith(hosts.settings.address(hosts.all[chosen].index))]
    hosts.run(0, f"sutazai-volumes heal source-brick {brick} /files/split")
    assert hosts.run(0, f"cat {MOUNT}/files/split") == str(chosen)
    hosts.assert_complete(hosts.files(0))


@pytest.fixture(scope="module")
def small_disks(hosts):
    move = f"""systemctl stop sutazai-volumes-brick; mv {DATA} {DATA}.old; mkdir {DATA}
        mount -t tmpfs -o size=64m,mode=700 small {DATA}; cp -a {DATA}.old/. {DATA}
        systemctl start sutazai-volumes-brick"""
    for number in hosts.members:
        hosts.run(number, move)
    hosts.run(0, "sutazai-volumes health --wait 120")


@pytest.mark.usefixtures("small_disks")
def test_writes_continue_with_one_full_disk_and_its_copy_catches_up(hosts):
    full = hosts.members[0]
    assert "No space" in hosts.attempt(full, f"cat /dev/zero > {DATA}/other").stderr
    hosts.write(full, "one-full")
    expected = hosts.files(full)
    assert expected.count("one-full") == 10
    assert hosts.attempt(0, "sutazai-volumes health").returncode
    hosts.run(full, f"rm {DATA}/other")
    hosts.assert_complete(expected)


@pytest.mark.usefixtures("small_disks")
def test_a_full_volume_rejects_writes_until_a_file_is_deleted(hosts):
    expected = hosts.files(0)
    assert "No space" in hosts.attempt(0, f"dd if=/dev/zero of={MOUNT}/large bs=1M count=100").stderr
    assert hosts.files(0) == expected
    hosts.run(0, f"rm {MOUNT}/large")
    eventually(lambda: not hosts.attempt(0, f"echo again > {MOUNT}/small").returncode, "a write")
    hosts.assert_complete(expected)

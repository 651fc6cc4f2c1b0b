"""Checks and repairs the GlusterFS volume that holds the applications' replicated volumes."""

from __future__ import annotations

import argparse
import os
import re
import subprocess
import sys
import sysconfig
import tempfile
import time
from pathlib import Path

MOUNT = "/srv/sutazai-volumes"
VOLUME_FILE = "/etc/sutazai/glusterfs/client.vol"
METRICS = Path("/var/lib/sutazai-metrics/volumes.prom")
GLFSHEAL = f"/usr/lib/{sysconfig.get_config_var('MULTIARCH')}/glusterfs/glfsheal"
COPIES = 3
HEALING = "Self-heal is not finished"


def output(*command: str, seconds: int = 30) -> str:
    """Empty after a timeout. A child process reads the mount, because the mount can hang."""
    try:
        return subprocess.run(command, capture_output=True, text=True, timeout=seconds, check=False).stdout
    except subprocess.TimeoutExpired:
        return ""


def connected_copies() -> int:
    """The number of bricks that this host's mount uses, or 0 without a quorum."""
    state = output("cat", f"{MOUNT}/.meta/graphs/active/replicate/private")
    return len(re.findall(r"^child_up\[\d\] = 1$", state, re.MULTILINE))


def copy_problems(summary: str) -> list[str]:
    """Reads the output of glfsheal's info-summary. Files that a client is writing are not counted there."""
    bricks = re.findall(r"^Brick (\S+):/\S*\nStatus: (.*)\n((?:.+\n)*)", summary, re.MULTILINE)
    if len(bricks) != COPIES:
        return [f"GlusterFS did not report its {COPIES} copies: {summary.strip() or 'no response'}."]
    problems = []
    for address, status, counts in bricks:
        numbers = dict(re.findall(r"(entries|split-brain): (\d+)", counts))
        if status != "Connected" or len(numbers) != 2:
            problems.append(
                f"The copy on {address} is down ({status}). Check sutazai-volumes-brick there, or run site."
            )
        elif numbers["split-brain"] != "0":
            problems.append(f"{address} has files in split-brain. List them with `sutazai-volumes heal`.")
        elif numbers["entries"] != "0":
            problems.append(f"{HEALING}: {address} has {numbers['entries']} files or folders that another copy lacks.")
    return problems


def problems(quorum_only: bool) -> list[str]:
    found = []
    if (connected := connected_copies()) < (COPIES // 2 + 1 if quorum_only else COPIES):
        found.append(f"{MOUNT} uses {connected} of {COPIES} copies. Check `journalctl -u sutazai-volumes`.")
    if not quorum_only:
        found += copy_problems(output(GLFSHEAL, "volumes", "info-summary", "volfile-path", VOLUME_FILE, seconds=600))
    return found


def health(quorum_only: bool, wait_seconds: int, heal_seconds: int) -> int:
    start = time.monotonic()
    # Comparing the copies is expensive, and pointless while one is down.
    while not quorum_only and connected_copies() < COPIES and time.monotonic() - start < wait_seconds:
        time.sleep(1)
    while found := problems(quorum_only):
        only_healing = all(each.startswith(HEALING) for each in found)
        if time.monotonic() - start >= max(wait_seconds, heal_seconds * only_healing):
            print("\n".join(found), file=sys.stderr)
            return 1
        time.sleep(min(2 + (time.monotonic() - start) / 5, 30))
    print("The mount has a quorum." if quorum_only else f"All {COPIES} copies are connected and complete.")
    return 0


def heal_files(choice: list[str]) -> int:
    """glfsheal needs these options to resolve a split-brain, but sets them only for the names that glusterd uses."""
    options = ["data-self-heal on", "metadata-self-heal on", "entry-self-heal on", "background-self-heal-count 0"]
    heading = "type cluster/replicate"
    with tempfile.NamedTemporaryFile("w") as file:
        file.write(Path(VOLUME_FILE).read_text().replace(heading, "\n    option ".join([heading, *options])))
        file.flush()
        return subprocess.call([GLFSHEAL, "volumes", *choice, "volfile-path", file.name if choice else VOLUME_FILE])


def write_metrics(brick: Path | None) -> None:
    lines = [f"sutazai_volumes_connected_copies {connected_copies()}\n"]
    if brick and (index := brick / ".glusterfs/indices/xattrop").is_dir():
        pending = sum(not name.startswith("xattrop") for name in os.listdir(index))
        lines.append(f"sutazai_volumes_unhealed_files {pending}\n")
    METRICS.parent.mkdir(exist_ok=True)
    METRICS.with_suffix(".new").write_text("".join(lines))
    METRICS.with_suffix(".new").replace(METRICS)


def docker_volumes(mounts: str) -> list[str]:
    return re.findall(r"^glusterfs:volumes \S*/volumes/([^/ ]+)/_data fuse\.glusterfs ", mounts, re.MULTILINE)


def unmount() -> None:
    """A container keeps the dead mount of a stopped client, so Swarm must replace that container."""
    output("umount", "--lazy", MOUNT)
    filters = [f"--filter=volume={name}" for name in docker_volumes(Path("/proc/self/mounts").read_text())]
    if filters and output("systemctl", "is-active", "docker.service").strip() == "active":
        for _attempt in range(5):  # a new container shares the dead mount while an old one has it
            if not (containers := output("docker", "ps", "--quiet", *filters).split()):
                break
            output("docker", "kill", *containers, seconds=60)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    check = commands.add_parser("health", help="exit with 0 if the mount works and all copies are complete")
    check.add_argument("--quorum-only", action="store_true", help="check only that this host can use the volumes")
    check.add_argument("--wait", type=int, default=0, metavar="SECONDS", help="time to wait for any problem")
    check.add_argument("--heal-wait", type=int, default=0, metavar="SECONDS", help="time to wait for self-heal")
    heal = commands.add_parser("heal", help="list the files that differ between the copies, or resolve a split-brain")
    heal.add_argument("choice", nargs="*", help="source-brick BRICK FILE keeps only the version on that brick")
    commands.add_parser("metrics", help="write the metrics for Prometheus").add_argument("--brick", type=Path)
    commands.add_parser("unmount", help="unmount the volumes and kill the containers that use them")
    given = parser.parse_args()
    if given.command == "health":
        return health(given.quorum_only, given.wait, given.heal_wait)
    if given.command == "heal":
        return heal_files(given.choice)
    if given.command == "metrics":
        write_metrics(given.brick)
    else:
        unmount()
    return 0


if __name__ == "__main__":
    sys.exit(main())

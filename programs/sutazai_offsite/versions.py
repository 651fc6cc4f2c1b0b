"""Prints which versions of PostgreSQL and Redis wrote the backups in the bucket. The settings come from standard input."""

from __future__ import annotations

import json
import re
import sys

from .restic import QUERY_SECONDS, Problem, Repository, Settings, Snapshot
from .stores import seconds_of


def postgresql(repository: Repository, snapshot: Snapshot) -> str:
    """pgBackRest names its archives <version>-<serial number>, also in an encrypted repository."""
    directory = f"/archive/{repository.settings['stanza']}"
    listed = repository.run("ls", "--no-lock", snapshot.id, directory, seconds=QUERY_SECONDS)
    found = re.findall(rf"^{re.escape(directory)}/(\d+)-(\d+)$", listed, re.MULTILINE)
    return str(max(found, key=lambda pair: int(pair[1]))[0]) if found else ""


def redis(repository: Repository, snapshot: Snapshot) -> str:
    about = repository.run("dump", "--no-lock", snapshot.id, f"/{snapshot.backup}.about", seconds=QUERY_SECONDS)
    return str(json.loads(about).get("redis_version", ""))


def versions(settings: Settings) -> dict[str, str]:
    """The first repository with a backup speaks for its store. The download reports a store without any."""
    found, skipped, until = {}, settings["skip"].split(","), settings["until"]
    for store, read in (("postgresql", postgresql), ("redis", redis)):
        for path in (f"{store}/{host}" for host in settings["members"][store]):
            repository = Repository(settings, path)
            if store in skipped or path in skipped or not repository.identity():
                continue
            if usable := [each for each in repository.snapshots() if not until or each.data_time <= seconds_of(until)]:
                found[store] = read(repository, max(usable, key=lambda each: each.recency))
                break
    return found


def main() -> int:
    try:
        sys.stdout.write(json.dumps(versions(json.load(sys.stdin))) + "\n")
    except Problem as problem:
        sys.stderr.write(f"{problem}. To ignore a repository, add it to restore_skip, such as redis/node-1.\n")
        return 1
    return 0


if __name__ == "__main__":
    raise SystemExit(main())

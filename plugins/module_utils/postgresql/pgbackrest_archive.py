# Apache License 2.0 (see LICENSE)
"""The members' way to an archive of the log that is kept in several repositories. Also runs on the members, as a program:

    push STANZA PATH         PostgreSQL's archive_command
    fill STANZA              brings the repositories what they missed while they were away
    recover STANZA NUMBERS FILE PATH
                             restore_command of a restore, from the repositories that had answered when it began
    get STANZA FILE PATH     the members' restore_command
    clone STANZA             makes a replica's files from the newest backup

pgBackRest's own archive-push succeeds only when every repository has the segment. With one away PostgreSQL would keep its log until the
disk is full or, with archive-push-queue-max, drop it, for the repositories that live too; since 2.59 one that fails also keeps the others from
what comes next. So each repository is pushed to by itself here. What one of them has is archived; what another missed is noted, and brought
to it later from one that has it.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence

CONFIGURATION = "/etc/pgbackrest/pgbackrest.conf"
SPOOL = "/var/spool/pgbackrest"
RUNTIME = "/run/postgresql"  # in memory, so it stays writable if the disk is full or read-only
PROGRAM = "pgbackrest"

PATIENCE_SECONDS = 5.0  # for a repository when another has the segment
HURRY_SECONDS = 1.0  # the same when this many segments wait
HURRY_SEGMENTS = 64
LIMIT_SECONDS = 60.0  # when none has it
SHUTDOWN_SECONDS = 10.0  # the same during a shutdown, if the last push failed too
AWAY_SECONDS = 60.0  # for how long one that failed isn't asked
ROUND_SECONDS = (
    10.0  # between attempts to bring what was missed; a backup waits a minute for the log that belongs to it
)

MISSING = 1  # archive-get's code for a file that the archive hasn't got
FAILED = 200  # above 125 PostgreSQL ends a recovery instead of taking it for complete

Say = Callable[[str], None]


def tell(text: str) -> None:
    """PostgreSQL's log, or the journal."""
    sys.stderr.write(f"{text}\n")
    sys.stderr.flush()


# ------------------------------------------------------------------------------------------------------- configuration


def options(text: str, stanza: str, command: str = "") -> dict[str, str]:
    """What a configuration says for a command, the more special section last."""
    sections: dict[str, dict[str, str]] = {}
    current: dict[str, str] = {}
    for line in map(str.strip, text.splitlines()):
        if line.startswith("["):
            current = sections.setdefault(line.strip("[]"), {})
        elif line and not line.startswith("#"):
            name, _equals, value = line.partition("=")
            current[name.strip()] = value.strip()
    found: dict[str, str] = {}
    for section in ("global", f"global:{command}", stanza, f"{stanza}:{command}"):
        found.update(sections.get(section, {}))
    return found


def repositories(found: Mapping[str, str]) -> dict[int, str]:
    """The repositories' hosts by their numbers."""
    hosts = {}
    for name, value in found.items():
        number, _dash, rest = name.removeprefix("repo").partition("-")
        if name.startswith("repo") and number.isdigit() and rest == "host":
            hosts[int(number)] = value
    return dict(sorted(hosts.items()))


def alone(found: Mapping[str, str], number: int) -> dict[str, str]:
    """An environment in which pgBackRest, called with --no-config, knows one repository, and pushes before it returns. archive-push takes no --repo,
    and others send its number to the repository's host, which knows itself as the first."""
    environment = {}
    for name, value in found.items():
        if name.startswith("tls-server-"):
            continue
        if name.startswith("repo"):
            owner, _dash, rest = name.removeprefix("repo").partition("-")
            if owner != str(number):
                continue
            name = f"repo1-{rest}"
        environment["PGBACKREST_" + name.upper().replace("-", "_")] = value
    return {**environment, "PGBACKREST_ARCHIVE_ASYNC": "n"}


def each(stanza: str, command: str) -> dict[int, tuple[str, list[str], dict[str, str]]]:
    """How to ask the repositories one by one, as pgBackRest waits for minutes for one that is away: host, arguments and environment by number.
    Where there is one, or it is on this host, it has the number 0 and is asked as usual."""
    try:
        with open(os.environ.get("PGBACKREST_CONFIG", CONFIGURATION), encoding="utf-8") as file:
            found = options(file.read(), stanza, command)
    except FileNotFoundError:
        found = {}
    hosts = repositories(found)
    if len(hosts) < 2:
        return {0: ("", [], {})}
    return {number: (host, ["--no-config"], alone(found, number)) for number, host in hosts.items()}


# ----------------------------------------------------------------------------------------------------------- a segment


class Push:
    """One repository taking one segment."""

    def __init__(self, found: Mapping[str, str], stanza: str, number: int, path: str, more: Sequence[str] = ()) -> None:
        self.command = [PROGRAM, "--no-config", f"--stanza={stanza}", *more, "archive-push", path]
        self.environment = {**os.environ, **alone(found, number)}
        self.said = ""
        self.code: int | None = None
        self.start()

    def start(self) -> None:
        self.process = subprocess.Popen(
            self.command, env=self.environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )

    def ended(self) -> bool:
        if self.code is None and self.process.poll() is not None:
            self.said = self.process.communicate()[0].strip()
            if self.process.returncode and "LockAcquireError" in self.said:
                time.sleep(0.1)  # another member, or what brings missed segments, has the repository for a moment
                self.start()
                return False
            self.code = self.process.returncode
        return self.code is not None

    def stop(self) -> None:
        """Not before it is gone the segment may be given up: PostgreSQL overwrites it, and its copy would have the new content."""
        if self.code is None:
            self.process.terminate()
            try:
                self.said = self.process.communicate(timeout=1)[0].strip()
            except subprocess.TimeoutExpired:
                self.process.kill()
                self.said = self.process.communicate()[0].strip()
            self.code = self.process.returncode or -1
            self.said = self.said or "timed out"


def wait(pushes: Mapping[int, Push], patience: float, limit: float) -> None:
    """Until all have ended. Those that are late are stopped, sooner when another has the segment."""
    begun = time.monotonic()
    while [push for push in pushes.values() if not push.ended()]:
        reached = any(push.code == 0 for push in pushes.values())
        if time.monotonic() - begun > (patience if reached else limit):
            break
        time.sleep(0.01)
    for push in pushes.values():
        push.stop()


# ------------------------------------------------------------------------------------------------------------- archive


class Archive:
    def __init__(self, stanza: str, configuration: str = CONFIGURATION, spool: str = SPOOL, say: Say = tell) -> None:
        with open(configuration, encoding="utf-8") as file:
            self.text = file.read()
        self.stanza, self.say = stanza, say
        self.options = options(self.text, stanza, "archive-push")
        self.hosts = repositories(self.options)
        self.missed, self.away = os.path.join(spool, "missed"), os.path.join(spool, "unreached")
        self.arrival = os.path.join(spool, "segment")

    def push(self, path: str) -> int:
        """Returns 0 if a repository has the segment. PostgreSQL runs one push at a time.

        A shutdown waits for up to six failed pushes, so they get a short timeout while all repositories are down.
        """
        if len(self.hosts) < 2:
            return subprocess.call([PROGRAM, f"--stanza={self.stanza}", "archive-push", path])  # as it is with one
        limit = SHUTDOWN_SECONDS if recent(self.away) and stopping(path) else LIMIT_SECONDS
        numbers = [number for number in self.hosts if not recent(f"{self.away}-{self.hosts[number]}")] or list(
            self.hosts
        )
        pushes = {number: Push(self.options, self.stanza, number, path) for number in numbers}
        wait(pushes, HURRY_SECONDS if waiting(path) >= HURRY_SEGMENTS else PATIENCE_SECONDS, limit)
        reached = [number for number in numbers if pushes[number].code == 0]
        for number in numbers:
            if number not in reached:
                self.say(f"Failed to archive {os.path.basename(path)} to {self.hosts[number]}: {pushes[number].said}")
                if reached:
                    touch(f"{self.away}-{self.hosts[number]}")
        if not reached:
            touch(self.away)
            return 1
        forget(self.away)
        for number in self.hosts:
            if number not in reached:
                os.makedirs(self.missed, exist_ok=True)
                touch(os.path.join(self.missed, f"{os.path.basename(path)}@{self.hosts[number]}"))
        return 0

    # --------------------------------------------------------------------------------------------------------- filling

    def fill(self) -> int:
        """How many segments wait for a repository still."""
        numbers = {host: number for number, host in self.hosts.items()}
        silent: set[str] = set()
        done = 0
        for entry in sorted(os.listdir(self.missed)):
            segment, _at, host = entry.partition("@")
            if host in silent:
                continue
            if host not in numbers or self.bring(segment, numbers[host]):
                os.unlink(os.path.join(self.missed, entry))
                forget(f"{self.away}-{host}")  # it is back
                done += 1
            else:
                silent.add(host)
        if done:
            self.say(f"Copied {done} missed WAL segments to the repositories that lacked them.")
        return len(os.listdir(self.missed))

    def bring(self, segment: str, number: int) -> bool:
        """Whether there is nothing left to do for it."""
        others = [other for other in self.hosts if other != number]
        code = self.get(segment, self.arrival, others)
        if code == MISSING:
            self.say(
                f"No repository has {segment} any more. {self.hosts[number]} will take a new backup automatically."
            )
            return True
        if code:
            return False
        named = os.path.join(os.path.dirname(self.arrival), segment)
        os.replace(self.arrival, named)
        try:
            # What waits in PostgreSQL's directory doesn't matter for what comes from elsewhere.
            push = Push(self.options, self.stanza, number, named, ["--reset-archive-push-queue-max"])
            wait({number: push}, LIMIT_SECONDS, LIMIT_SECONDS)
        finally:
            os.unlink(named)
        if push.code and "ArchiveDuplicateError" in push.said:
            self.say(
                f"{self.hosts[number]} already has {segment} with different content. The existing segment is kept."
            )
            return True
        if push.code:
            self.say(f"Failed to copy {segment} to {self.hosts[number]}, will retry: {push.said}")
        return push.code == 0

    def get(self, file: str, path: str, numbers: Sequence[int]) -> int:
        """0, MISSING when none has got it, FAILED when one that might have it doesn't answer."""
        codes = []
        for number in numbers:
            done = self.ask(number, "archive-get", file, path)
            if done.returncode == 0:
                return 0
            codes.append(done.returncode)
            if done.returncode != MISSING:
                self.say(f"Failed to fetch {file} from {self.hosts[number]}: {done.stdout.strip()}")
        return MISSING if all(code == MISSING for code in codes) else FAILED

    def ask(
        self, number: int, command: str, *more: str, seconds: float | None = None
    ) -> subprocess.CompletedProcess[str]:
        whole = [PROGRAM, "--no-config", f"--stanza={self.stanza}", command, *more]
        environment = {**os.environ, **alone(options(self.text, self.stanza, command), number)}
        try:
            return subprocess.run(
                whole,
                env=environment,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
                check=False,
                timeout=seconds,
            )
        except subprocess.TimeoutExpired:
            return subprocess.CompletedProcess(whole, FAILED, f"no response after {seconds} s")

    def get_or_stream(self, file: str, path: str) -> int:
        """Fetches a file for a replica, which can stream instead. A dead repository costs 5 seconds once a minute."""
        for number, host in self.hosts.items():
            silent = os.path.join(RUNTIME, f"pgbackrest-away-{host}")
            if recent(silent):
                continue
            code = self.ask(number, "archive-get", file, path, seconds=PATIENCE_SECONDS).returncode
            if code == 0:
                return 0
            if code != MISSING:
                touch(silent)
        return MISSING

    # --------------------------------------------------------------------------------------------------------- cloning

    def clone(self) -> int:
        """0 when a repository's newest backup is in the data directory. The one that is away isn't waited for."""
        newest = {number: self.newest(number) for number in self.hosts}
        for number in sorted((number for number in newest if newest[number]), key=lambda number: -newest[number]):
            done = self.ask(number, "restore", "--delta", "--type=none")
            if done.returncode == 0:
                return 0
            self.say(f"{self.hosts[number]}: {done.stdout.strip()}")
        return 1

    def newest(self, number: int) -> int:
        """When its newest backup was complete; 0 when there is none or it doesn't answer."""
        done = self.ask(number, "info", "--io-timeout=5", "--output=json", "--log-level-console=off")
        try:
            stanzas = json.loads(done.stdout)
        except ValueError:
            return 0
        return max(
            (entry["timestamp"]["stop"] for stanza in stanzas for entry in stanza.get("backup") or []), default=0
        )


def waiting(path: str) -> int:
    """How many segments wait for the archive."""
    try:
        with os.scandir(os.path.join(os.path.dirname(path), "archive_status")) as entries:
            return sum(entry.name.endswith(".ready") for entry in entries)
    except FileNotFoundError:
        return 0


def stopping(path: str) -> bool:
    """Whether the server that owns the WAL segment is shutting down."""
    try:
        with open(os.path.join(os.path.dirname(os.path.dirname(path)), "postmaster.pid"), "rb") as file:
            return b"\nstopping" in file.read()
    except OSError:
        return False


def recent(path: str) -> bool:
    """Whether something went wrong so short ago that it isn't tried again."""
    try:
        return time.time() - os.stat(path).st_mtime < AWAY_SECONDS
    except FileNotFoundError:
        return False


def forget(path: str) -> None:
    if os.path.exists(path):
        os.unlink(path)


def touch(path: str) -> None:
    with open(path, "a", encoding="utf-8"):
        os.utime(path)


def main(arguments: Sequence[str]) -> int:
    command, stanza, *more = arguments
    try:
        archive = Archive(stanza)
    except OSError as problem:  # PostgreSQL runs before pgBackRest is configured
        tell(f"pgBackRest is not configured yet: {problem}")
        return FAILED if command == "recover" else 1
    if command == "push":
        return archive.push(*more)
    if command == "get":
        return archive.get_or_stream(*more)
    if command == "clone":
        return archive.clone()
    if command == "recover":
        numbers, file, path = more
        return archive.get(file, path, [int(number) for number in numbers.split(",")])
    while archive.fill():
        time.sleep(ROUND_SECONDS)
    return 0


if __name__ == "__main__":
    raise SystemExit(main(sys.argv[1:]))

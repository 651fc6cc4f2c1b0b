"""A database's members and its repositories: pgBackRest's servers with TLS on loopback addresses, configured by the role's template."""

from __future__ import annotations

import os
import re
import signal
import subprocess
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.postgresql import pgbackrest_archive

from tests.integration.ports import free_ports
from tests.integration.postgresql_server import Server, connect, installed
from tests.unit.roles.rendering import ROLES, Role

MEMBER = "postgresql-1"
STANZA = "test"
PYTHON = "/usr/bin/python3"  # which postgres may run, as on a host


class Host:
    """One host's configuration, directories and pgBackRest server."""

    def __init__(self, hosts: Hosts, name: str, address: str) -> None:
        self.hosts, self.name, self.address = hosts, name, address
        self.directory = hosts.database.directory / name
        self.configuration = self.directory / "pgbackrest.conf"
        self.local_repository = self.directory / "local-repository.conf"
        self.program = self.directory / "pgbackrest-archive"  # pgBackRest looks for its name in archive_command
        first = name == MEMBER
        self.data = hosts.database.data if first else self.directory / "data"
        self.port = hosts.database.port if first else free_ports(1)[0]
        self.process: subprocess.Popen | None = None

    def configure(self) -> None:
        for path in (self.directory, self.directory / "spool"):
            path.mkdir(exist_ok=True)
        self.certify()
        role = Role("pgbackrest", {**self.hosts.inventory, "inventory_hostname": self.name}, **self.variables())
        files = role.value("__pgbackrest_configuration_files")
        if self in self.hosts.members:
            files += role.value("__pgbackrest_member_files")
            text = Path(pgbackrest_archive.__file__).read_text()
            text = text.replace(pgbackrest_archive.CONFIGURATION, str(self.configuration))
            text = text.replace(pgbackrest_archive.RUNTIME, str(self.directory / "spool"))
            self.program.write_text(text.replace(pgbackrest_archive.SPOOL, str(self.directory / "spool")))
        for file in files:
            path = self.directory / Path(file["path"]).name
            if file.get("state") == "absent":
                path.unlink(missing_ok=True)
            else:
                path.write_text(self.on_loopback(file["content"]))
        subprocess.run(["chown", "-R", "postgres:postgres", self.directory], check=True)

    def on_loopback(self, text: str) -> str:
        """A configuration in which each host has its own address, directories and PostgreSQL port."""
        text = text.replace("tls-server-address=*", f"tls-server-address={self.address}").replace("=info", "=off")
        for key, name in re.findall(r"^(\w+)-host=(.+)\.test$", text, re.MULTILINE):
            host = self.hosts.named[name]
            text = text.replace(f"{key}-host={name}.test", f"{key}-host={host.address}")
            text = text.replace(f"{key}-host-config=/etc/pgbackrest", f"{key}-host-config={host.directory}")
            if f"{key}-host-config=" not in text:
                text = text.replace(f"{key}-host-type", f"{key}-host-config={host.configuration}\n{key}-host-type")
            text = text.replace(f"{key}-path={self.data}\n", f"{key}-path={host.data}\n")
            text = text.replace(f"{key}-port={self.port}\n", f"{key}-port={host.port}\n")
        return text

    def variables(self) -> dict[str, Any]:
        return {
            "pgbackrest_repository_directory": str(self.directory / "repository"),
            "pgbackrest_tls_ca_file": str(self.hosts.database.directory / "ca.crt"),
            "pgbackrest_tls_cert_file": str(self.directory / "host.crt"),
            "pgbackrest_tls_key_file": str(self.directory / "host.key"),
            "pgbackrest_postgresql_data_directory": str(self.data),
            "pgbackrest_postgresql_port": self.port,
            "__pgbackrest_spool_directory": str(self.directory / "spool"),
        }

    def certify(self) -> None:
        authority, extensions = self.hosts.database.directory / "ca", self.directory / "extensions"
        extensions.write_text(f"subjectAltName=DNS:{self.address}\n")
        key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]
        if not authority.with_suffix(".crt").exists():
            openssl("req", "-x509", *key, "-keyout", f"{authority}.key", "-out", f"{authority}.crt", "-subj", "/CN=ca")
        request = ["-keyout", self.directory / "host.key", "-out", self.directory / "request"]
        openssl("req", *key, *request, "-subj", f"/CN={self.name}")
        (self.directory / "host.key").chmod(0o600)
        signed = ["-CA", f"{authority}.crt", "-CAkey", f"{authority}.key", "-CAcreateserial", "-extfile", extensions]
        openssl("x509", "-req", "-in", self.directory / "request", "-out", self.directory / "host.crt", *signed)

    def start(self) -> None:
        with (self.directory / "log").open("a") as log:
            self.process = subprocess.Popen(
                ["pgbackrest", f"--config={self.configuration}", "server"],
                stdout=log,
                stderr=log,
                cwd="/",
                user="postgres",
                group="postgres",
                extra_groups=[],
                start_new_session=True,
            )

    def die(self, sign: signal.Signals = signal.SIGKILL) -> None:
        """With all that it does for others. SIGSTOP makes it a host that doesn't answer."""
        assert self.process
        os.killpg(self.process.pid, sign)
        if sign == signal.SIGKILL:
            self.process.wait()
            self.process = None

    @property
    def repository_configuration(self) -> Path:
        return self.local_repository if self in self.hosts.members else self.configuration

    def call(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        """The members' program."""
        command = ["runuser", "--user=postgres", "--", PYTHON, str(self.program), *arguments]
        return subprocess.run(command, cwd="/", capture_output=True, text=True, check=False, timeout=300)

    def run(self, *arguments: str, check: bool = True) -> subprocess.CompletedProcess[str]:
        """A command for this host's repository."""
        command = ["runuser", "--user=postgres", "--", "pgbackrest", f"--config={self.repository_configuration}"]
        done = subprocess.run(
            [*command, f"--stanza={STANZA}", *arguments], cwd="/", capture_output=True, text=True, check=False
        )
        assert not check or done.returncode == 0, done.stdout + done.stderr
        return done

    def install_programs(self, directory: Path, **settings: Any) -> dict[str, str]:
        """Writes the programs of the repository's timers, and returns their units' environment."""
        inventory = {**self.hosts.inventory, "inventory_hostname": self.name, "role_path": str(ROLES / "pgbackrest")}
        role = Role("pgbackrest", inventory, **self.variables(), **settings)
        for file in role.value("__pgbackrest_repository_files"):
            if Path(file["path"]).parent == Path(role.value("__pgbackrest_gap_program")):
                (directory / Path(file["path"]).name).write_text(file["content"])
        variables = {name: str(value) for name, value in role.value("__pgbackrest_space_environment").items()}
        return {**os.environ, **variables, "PGBACKREST_CONFIG": str(self.repository_configuration)}

    def segments(self) -> set[str]:
        """Names of the log's segments that the repository has."""
        return {path.name[:24] for path in (self.directory / "repository/archive").glob(f"{STANZA}/*/*/*")}


class Hosts:
    def __init__(self, repositories: Sequence[str] = ("backup-1", "backup-2")) -> None:
        self.database = Server(installed()[-1])
        self.database.directory.chmod(0o755)
        (port,) = free_ports(1)
        self.member = Host(self, MEMBER, "127.0.0.1")
        self.named = {MEMBER: self.member}
        self.program = self.member.program
        self.inventory = {
            "platform_domain": "test",
            "pgbackrest_stanza": STANZA,
            "pgbackrest_port": port,
            "pgbackrest_cipher_passphrase": "passphrase",
            "__pgbackrest_socket_directory": str(self.database.directory),
            "__pgbackrest_standby": "n",
        }
        try:
            self.arrange([MEMBER], repositories)
            self.archive()
        except BaseException:
            self.stop()
            raise

    def arrange(self, members: Sequence[str], repositories: Sequence[str]) -> None:
        """Applies an inventory with these groups, and restarts pgBackRest's servers."""
        for name in (*members, *repositories):
            if name not in self.named:
                self.named[name] = Host(self, name, f"127.0.0.{10 + len(self.named)}")
        self.members = [self.named[name] for name in members]
        self.repositories = [self.named[name] for name in repositories]
        self.inventory["groups"] = {"postgresql": list(members), "backup": list(repositories)}
        for host in dict.fromkeys([*self.members, *self.repositories]):
            if host.process:
                host.die()
            host.configure()
            host.start()

    def archive(self) -> None:
        command = f'PGBACKREST_CONFIG={self.member.configuration} {PYTHON} {self.program} push {STANZA} "%p"'
        with (self.database.data / "postgresql.conf").open("a") as file:
            file.write(f"archive_mode = on\narchive_command = '{command}'\n")
        self.pg("restart")

    def pg(self, *arguments: str) -> None:
        self.database._as_account("pg_ctl", "--pgdata", self.database.data, "--log", self.log, "--wait", *arguments)
        self.database.started = arguments[0] != "stop"

    @property
    def log(self) -> Path:
        return self.database.directory / "log"

    def call(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return self.member.call(*arguments)

    def sql(self, statement: str) -> Any:
        with connect(self.database.login()) as connection:
            cursor = connection.execute(statement)
            return cursor.fetchone()[0] if cursor.description else None

    def until(self, condition: str, seconds: float = 60) -> None:
        deadline = time.monotonic() + seconds
        while not self.sql(condition):
            assert time.monotonic() < deadline, self.log.read_text()[-4000:]
            time.sleep(0.05)

    def archived(self, seconds: float = 60) -> str:
        """Ends the segment that is written to, and waits until PostgreSQL takes it for archived."""
        segment = self.sql("SELECT pg_walfile_name(pg_switch_wal())")
        self.until(f"SELECT last_archived_wal >= '{segment}' FROM pg_stat_archiver", seconds)
        return segment

    def stop(self) -> None:
        for host in self.named.values():
            if host.process:
                host.die()
        self.database.stop()


def openssl(*arguments: object) -> None:
    subprocess.run(["openssl", *map(str, arguments)], check=True, capture_output=True)

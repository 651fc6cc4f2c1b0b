"""Neo4j's primary and standby: the real supervisors and a real Consul, with a stand-in for Neo4j."""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import urllib.error
import urllib.request
from pathlib import Path

import pytest

from tests.integration import consul_server, neo4j_pair
from tests.integration.neo4j_pair import DIRECT
from tests.integration.waiting import eventually

pytestmark = pytest.mark.skipif(not consul_server.BINARY, reason="no Consul: set CONSUL_BIN")
STAND_IN = [sys.executable, "-BS", str(Path(__file__).with_name("neo4j_stand_in.py"))]
#: For a primary that must not lose the lock, however busy the machine is.
PATIENT = {"lease_seconds": 120, "renew_seconds": 0.1}


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    with neo4j_pair.platform(tmp_path_factory.mktemp("platform")) as settings:
        yield settings


@pytest.fixture
def hosts(shared, tmp_path):
    settings = shared | PATIENT | {"server_command": STAND_IN, "admin_command": STAND_IN, "max_lag_seconds": 120}
    with neo4j_pair.pair(tmp_path, settings) as both:
        yield both


def started(hosts, **settings):
    hosts[0].start(**settings)
    hosts[1].start()
    hosts[0].wait(state="primary", standby_ready=True)
    hosts[1].wait(state="standby")
    return hosts


def request(host, path="", method="GET"):
    with DIRECT.open(urllib.request.Request(f"{host.url}/{path}", method=method), timeout=60) as response:
        return response.read().decode().split()


def write(host, *entries, database="neo4j"):
    for entry in entries:
        request(host, f"{database}/{entry}", "POST")


def shipped(standby, entry, database="neo4j"):
    logs = standby.home / "standby/base/transactions" / database
    eventually(lambda: any(f" {entry}\n" in log.read_text() for log in logs.iterdir()))


def listens(host):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", host.settings["http_port"])) == 0


def lock(host, value=None):
    url = f"{host.settings['consul_url']}/v1/kv/{host.settings['consul_key']}?raw"
    body, method = (json.dumps(value).encode(), "PUT") if value else (None, "GET")
    with DIRECT.open(
        urllib.request.Request(url, body, {"X-Consul-Token": neo4j_pair.TOKEN}, method=method)
    ) as response:
        return json.load(response)


def shorten_lease(dead):
    """Saves the wait for the lease of a primary that has exited."""
    assert dead.process.poll() is not None
    eventually(lambda: not listens(dead))

    def shortened():  # a last renewal may still be on its way
        found = lock(dead)
        return found["lease_seconds"] == 0.3 or not lock(dead, found | {"lease_seconds": 0.3})

    eventually(shortened)


def test_the_standby_takes_over_and_the_old_primary_keeps_its_diverged_data(hosts):
    first, second = started(hosts)
    entries = [f"e{number}" for number in range(7)]
    for entry in entries:  # the stand-in rotates and prunes its logs
        write(first, entry)
        if entry in ("e0", "e3"):
            shipped(second, entry)
    write(first, "user", database="system")
    shipped(second, "e6")
    shipped(second, "user", "system")
    assert not listens(second)

    first.kill()
    with (first.home / "data/transactions/neo4j/neostore.transaction.db.2").open("a") as log:
        log.write("7 unshipped\n")
    shorten_lease(first)
    second.wait(state="primary", epoch=2)
    assert (request(second, "neo4j"), request(second, "system")) == (entries, ["user"])

    write(second, "later")
    first.start()
    first.wait(state="standby")
    assert not listens(first)
    (diverged,) = eventually(lambda: first.status()["diverged"])
    assert "unshipped" in Path(diverged, "transactions/neo4j/neostore.transaction.db.2").read_text()

    # A planned stop loses nothing.
    write(second, "last")
    assert second.stop() == 0
    shorten_lease(second)
    first.wait(state="primary", epoch=3)
    assert request(first, "neo4j") == [*entries, "later", "last"]
    second.start()
    second.wait(state="standby", diverged=[])
    assert (second.home / "set-aside/switchover/databases").is_dir()


@pytest.mark.parametrize("fault", ["consul is lost", "the supervisor hangs", "the supervisor dies", "the server hangs"])
def test_the_primary_fences_itself(hosts, fault, tmp_path):
    first, second = hosts
    token = shutil.copy(first.settings["token_file"], tmp_path / "token")
    second.start()

    def server_pid():  # on a busy machine, so short a lease can expire too early
        if first.process is None or first.process.poll() is not None:
            first.start(
                lease_seconds=1.5, hang_seconds=0.5 if fault == "the server hangs" else 120, token_file=str(token)
            )
        return first.status()["state"] == "primary" and int(request(first)[0])

    second.wait(reason="there is no lock, and the other host is unreachable")
    pid = eventually(server_pid)
    second.kill()
    with contextlib.suppress(ProcessLookupError):
        if fault == "consul is lost":
            Path(token).write_text("00000000-0000-0000-0000-000000000000")
        elif fault == "the server hangs":
            os.kill(pid, signal.SIGSTOP)
        else:
            first.process.send_signal(signal.SIGSTOP if fault == "the supervisor hangs" else signal.SIGKILL)
    assert first.process.wait(120) == -signal.SIGKILL
    eventually(lambda: not listens(first))


def test_a_standby_that_is_behind_is_promoted_only_by_an_operator(hosts):
    first, second = started(hosts, max_lag_seconds=1)
    write(first, "shipped")
    shipped(second, "shipped")
    second.process.send_signal(signal.SIGSTOP)
    first.wait(standby_ready=False)
    write(first, "missed")
    first.kill()
    second.process.send_signal(signal.SIGCONT)
    shorten_lease(first)
    second.wait(reason="the lock of graph-1 has expired, but this host is too far behind")
    assert not listens(second)
    assert second.command("promote")[0] == 0
    second.wait(state="primary")
    assert request(second, "neo4j") == ["shipped"]


def test_a_primary_that_is_cut_off_from_consul_and_the_standby_suspends_writes(hosts, tmp_path):
    token = Path(shutil.copy(hosts[0].settings["token_file"], tmp_path / "token"))
    first, second = started(hosts, max_lag_seconds=1, token_file=str(token))
    state = Path(f"/proc/{request(first)[0]}/status")

    def cut_off():  # on a busy machine, the standby may be behind already
        token.write_text(neo4j_pair.TOKEN)
        first.wait(standby_ready=True)
        token.write_text("00000000-0000-0000-0000-000000000000")
        log, failed = first.home / "log", "Renewing the lock failed"
        before = log.read_text().count(failed)
        eventually(lambda: log.read_text().count(failed) > before)
        return lock(first)["successor"]

    eventually(cut_off)
    second.kill()
    eventually(lambda: "T (stopped)" in state.read_text())
    token.write_text(neo4j_pair.TOKEN)
    write(first, "resumed")
    assert lock(first)["successor"] == ""


def test_existing_data_wins_and_survives_a_cold_start_and_a_reinstalled_host(hosts):
    empty, existing = hosts  # the empty host has the first name
    arguments = [f"--home-dir={existing.home}", f"--config-dir={existing.home}/conf"]
    with subprocess.Popen([*STAND_IN, *arguments]) as standalone:
        try:
            eventually(lambda: listens(existing))
            write(existing, "old")
            empty.start()
            empty.wait(reason="there is no lock, and the other host is unreachable")
        finally:
            standalone.terminate()
    existing.start()
    existing.wait(state="primary", standby_ready=True)

    existing.kill()
    empty.kill()
    shorten_lease(existing)
    empty.start()
    empty.wait(reason="graph-2 may still be starting")

    empty.kill()
    for name in ("data", "standby"):
        shutil.rmtree(existing.home / name)
    existing.start()
    existing.wait(reason="the lock of graph-2 has expired, but this host has no current base copy")
    assert "add --empty" in existing.command("promote")[1]
    empty.start(cold_start_seconds=0)
    empty.wait(state="primary")
    assert request(empty, "neo4j") == ["old"]


def test_a_pause_keeps_the_lock_and_the_standby_gets_dumps_and_restored_data(hosts):
    first, second = started(hosts)
    write(first, "replaced")
    assert "is not the primary" in second.command("pause", "true")[1]
    restore = "cp -r data new; rm -r data; mv new data; : > data/transactions/neo4j/neostore.transaction.db.0"
    restore += "; echo restored > data/databases/neo4j/store"
    for day in (1, 2, 3):
        (first.home / f"backups/neo4j-2026010{day}T000000Z.tar").write_text(f"dump {day}")
    before = lock(first)["copy"]
    # The pause lasts as long as its command, even if the caller is killed.
    script = f"cd {first.home}; echo paused; read line; {restore}"
    with first.spawn("pause", "sh", "-ec", script, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as caller:
        assert caller.stdout.readline() == "paused\n"
        caller.kill()
        caller.wait()
        with (first.home / "standby/pause.lock").open() as file, pytest.raises(BlockingIOError):
            fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
        caller.stdin.write("continue\n")
    eventually(lambda: lock(first)["copy"] != before and lock(first)["successor"])
    first.wait(state="primary", epoch=1, peer=["graph-2", "127.0.0.1", second.settings["port"]])
    eventually(lambda: sorted(path.read_text() for path in second.home.glob("backups/*.tar")) == ["dump 2", "dump 3"])

    # A restart keeps the roles, and the standby drops a torn transaction that the primary's recovery removes.
    with (first.home / "data/transactions/neo4j/neostore.transaction.db.0").open("a") as log:
        log.write("1 tor")
    copy = second.home / "standby/base/transactions/neo4j/neostore.transaction.db.0"
    eventually(lambda: copy.read_text() == "1 tor")
    assert first.stop() == 0
    first.start()
    first.wait(state="primary", epoch=1, standby_ready=True)
    write(first, "new-entry")
    assert first.stop() == 0
    shorten_lease(first)
    second.wait(state="primary")
    assert request(second, "neo4j") == ["restored", "new-entry"]
    assert "is not the primary" in first.command("leave")[1]


def test_a_failed_check_prevents_promotion_and_only_the_peer_gets_data(hosts):
    first, second = started(hosts)

    def get(path, name):
        context = ssl.create_default_context(cafile=first.settings["ca_file"])
        if name:
            context.load_cert_chain(
                *(Path(first.settings["ca_file"]).with_name(name + kind) for kind in (".crt", ".key"))
            )
        opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context)
        )
        with opener.open(f"https://127.0.0.1:{first.settings['port']}{path}", timeout=60) as response:
            return response.read().decode()

    assert "\nsutazai_neo4j_primary 1.0\n" in get("/metrics", "other")
    assert "graph-1" in get("/member", "graph-2")
    for path, name, code in (("/member", "other", 403), ("/backup?name=../settings.json", "graph-2", 404)):
        with pytest.raises(urllib.error.HTTPError, match=str(code)) as rejected:
            get(path, name)
        rejected.value.close()
    with pytest.raises(OSError):  # noqa: PT011 - the TLS alert or the reset can arrive first
        get("/metrics", "")

    assert second.command("check")[0] == 0
    write(first, "damage")
    shipped(second, "damage")
    assert second.command("check")[0] == 1
    first.kill()
    shorten_lease(first)
    second.wait(reason="the lock of graph-1 has expired, but the copy on this host failed its consistency check")

"""The failover probe against real servers on loopback that are killed and stopped under it. CONSUL_BIN and PG_BIN name binaries."""

from __future__ import annotations

import json
import os
import pwd
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from pathlib import Path

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.failover.records import Events, judge, parse

from tests.integration.module_process import ModuleProcess
from tests.integration.ports import free_ports
from tests.integration.waiting import eventually

CONSUL = os.environ.get("CONSUL_BIN") or shutil.which("consul")
REDIS = os.environ.get("REDIS_SERVER") or shutil.which("redis-server")
RABBITMQ = shutil.which("rabbitmq-server", path="/usr/lib/rabbitmq/bin:/usr/sbin")
POSTGRESQL = os.environ.get("PG_BIN") or next(
    (str(path) for path in sorted(Path("/usr/lib/postgresql").glob("*/bin"), reverse=True)), ""
)


def module(arguments: dict, **more) -> ModuleProcess:
    return ModuleProcess("failover_probe", {**arguments, **more})


class Run:
    """One run of the probe, judged when it is over."""

    def __init__(self, directory: Path, **arguments) -> None:
        self.place = {"directory": str(directory / "probe" / "run"), "run": "test_1", "wait_seconds": 90}
        self.arguments = {"rate_per_second": 20, "deadline_seconds": 2, "max_seconds": 300, **self.place, **arguments}
        self.process = module(self.arguments)
        self.injected: float | None = None

    def await_writing(self) -> dict:
        answer = module(self.place, state="writing").result(300)
        assert not answer.get("failed"), answer
        return answer

    def fault(self) -> None:
        self.await_acknowledged(30)
        self.injected = time.time()

    def await_acknowledged(self, count: int = 1, series: str = "", since: float = 0) -> None:
        """As many writes, of one series or all, that were begun after `since`."""

        def so() -> bool:
            known = self.so_far()
            writes = [write for one in known.series if series in ("", one.name) for write in one.writes]
            return sum(write.acknowledged and known.wall + write.began > since for write in writes) >= count

        eventually(so)

    def so_far(self):
        with open(Path(self.place["directory"]) / "records.jsonl", encoding="utf-8") as file:
            return parse(file)

    def await_outage(self, seconds: float) -> float:
        """Until it is the longest gap and more than 20 attempts have failed, however slow this machine is; then the time."""
        began = time.time()

        def so() -> bool:
            series = judge(self.so_far(), Events(self.injected))["series"][0]
            return series["failed"] > 20 and time.time() - began > seconds + series["longest_gap_before_fault_seconds"]

        eventually(so)
        return time.time()

    def finish(self) -> dict:
        assert module(self.place, state="stopped").result(300)["changed"]
        answer = self.process.result(300)
        assert not answer.get("failed"), answer
        with open(answer["records"], encoding="utf-8") as file:
            result = judge(parse(file), Events(self.injected))
        print(json.dumps(result, indent=1))
        return result


def lasted_until(result: dict, back: float, number: int = 0) -> bool:
    """Whether a series' longest gap began before the server was let go on, and ended after it with another acknowledged write."""
    one = result["series"][number]
    began = result["began"] + one["gap_began_seconds"]
    ended = one["gap_began_seconds"] + one["longest_gap_seconds"]
    return began < back < result["began"] + ended + 0.001 and ended + 0.001 < result["seconds"]


def came_back(result: dict) -> bool:
    """Whether the crowd lost its connections, and made them again."""
    crowd = result["crowd"]
    return crowd["connected"] == crowd["broken"] == crowd["clients"] == 40 and crowd["longest_away_seconds"] > 0


def stop(process: subprocess.Popen) -> None:
    process.send_signal(signal.SIGCONT)
    process.terminate()
    try:
        process.wait(20)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()


# PostgreSQL


class Database:
    def __init__(self, directory: Path) -> None:
        self.data, self.port = directory / "data", free_ports(1)[0]
        self.account = {"user": "postgres", "group": "postgres", "extra_groups": []} if os.geteuid() == 0 else {}
        self.data.mkdir()
        if self.account:
            user = pwd.getpwnam("postgres")
            os.chown(self.data, user.pw_uid, user.pw_gid)
        initdb = [f"{POSTGRESQL}/initdb", "--pgdata", self.data, "--username=tester", "--auth=trust", "--no-sync"]
        subprocess.run(initdb, check=True, capture_output=True, cwd="/", **self.account)
        self.start()

    def start(self) -> None:
        command = [f"{POSTGRESQL}/postgres", "-D", self.data, "-p", str(self.port), "-h", "127.0.0.1", "-k", self.data]
        self.process = subprocess.Popen(command, cwd="/", stderr=subprocess.DEVNULL, **self.account)
        eventually(lambda: self.sql("select 1"))

    def kill(self) -> None:
        """All at once, as when a host dies: a postmaster's children don't die with it."""
        children = Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text().split()
        for pid in [self.process.pid, *map(int, children)]:
            os.kill(pid, signal.SIGKILL)
        self.process.wait()

    def sql(self, statement: str):
        import psycopg

        with psycopg.connect(host="127.0.0.1", port=self.port, user="tester", dbname="postgres", autocommit=True) as to:
            return to.execute(statement).statusmessage


@pytest.fixture
def place():
    """A directory that servers' users get to; into pytest's own only who runs it may."""
    with tempfile.TemporaryDirectory(prefix="sutazai-probe-", ignore_cleanup_errors=True) as name:
        Path(name).chmod(0o755)
        yield Path(name)


@pytest.fixture
def database(place):
    if not POSTGRESQL:
        pytest.skip("no PostgreSQL server: install one, or set PG_BIN to its bin directory")
    started = Database(place)
    yield started
    stop(started.process)


def of_database(database: Database) -> dict:
    return {
        "component": "postgresql",
        "host": "127.0.0.1",
        "port": database.port,
        "username": "tester",
        "database": "postgres",
    }


def test_postgresql_that_is_killed_loses_nothing_it_acknowledged(database, tmp_path):
    run = Run(tmp_path, **of_database(database), crowd=40)
    assert run.await_writing()["target"] == "failover_probe_test_1"
    run.fault()
    database.kill()
    back = run.await_outage(2)
    database.start()
    run.await_acknowledged(since=back)
    result = run.finish()
    assert result["passed"], result["problems"]
    assert lasted_until(result, back) and result["longest_gap_seconds"] > 1
    assert result["series"][0]["failed"] > 20, "attempts went on while nobody answered"
    assert result["series"][0]["longest_gap_before_fault_seconds"] < result["longest_gap_seconds"]
    assert database.sql("select from pg_class where relname like 'failover%'") == "SELECT 0", "it left its table"
    assert came_back(result)


def test_a_row_that_vanishes_is_a_lost_write_and_a_doubled_one_is_counted(database, tmp_path):
    run = Run(tmp_path, **of_database(database))
    run.await_writing()
    run.fault()
    assert database.sql("delete from failover_probe_test_1 where number = 5") == "DELETE 1"
    database.sql("insert into failover_probe_test_1 values ('append', 6), ('append', 100000)")
    result = run.finish()
    series = result["series"][0]
    assert not result["passed"]
    assert (series["lost_numbers"], series["duplicated"], series["unexpected_numbers"]) == ([5], 1, [100000])


def test_a_hung_postgresql_does_not_hang_the_probe(database, tmp_path):
    run = Run(tmp_path, **of_database(database), deadline_seconds=1)
    run.await_writing()
    run.fault()
    processes = [database.process.pid]
    processes += map(
        int, Path(f"/proc/{database.process.pid}/task/{database.process.pid}/children").read_text().split()
    )
    for pid in processes:
        os.kill(pid, signal.SIGSTOP)
    back = run.await_outage(3)
    for pid in processes:
        os.kill(pid, signal.SIGCONT)
    run.await_acknowledged(since=back)
    result = run.finish()
    assert result["passed"], result["problems"]
    assert lasted_until(result, back) and result["longest_gap_seconds"] > 1
    assert result["series"][0]["failed"] > 20, "attempts went on while nobody answered"
    assert any("no response within 1 s" in error for error in result["series"][0]["errors"])


def test_a_probe_that_cannot_begin_says_why(tmp_path):
    run = Run(
        tmp_path, component="postgresql", host="127.0.0.1", port=free_ports(1)[0], username="nobody", wait_seconds=1
    )
    waited = module(run.place, state="writing").result(300)
    assert waited["failed"] and "postgresql at 127.0.0.1 failed" in waited["msg"] and "refused" in waited["msg"]
    assert run.process.result(300)["failed"]


# Redis


@pytest.fixture
def nodes(tmp_path):
    if not REDIS or not shutil.which("redis-cli"):
        pytest.skip("no redis-server and redis-cli on PATH")
    ports = free_ports(6, bus=True)
    processes = {}
    for port in ports:
        home = tmp_path / str(port)
        home.mkdir()
        options = f"--port {port} --bind 127.0.0.1 --cluster-enabled yes --cluster-node-timeout 2000 --appendonly yes"
        options += " --cluster-require-full-coverage no --save '' --repl-diskless-sync-delay 0 --logfile log"
        processes[port] = subprocess.Popen([REDIS, *options.replace("''", "").split()], cwd=home)

    def said(port: int, *command: str) -> str:
        return subprocess.run(
            ["redis-cli", "-p", str(port), *command], capture_output=True, text=True, check=True
        ).stdout

    eventually(lambda: all("PONG" in said(port, "ping") for port in ports))
    create = ["redis-cli", "--cluster", "create", *(f"127.0.0.1:{port}" for port in ports)]
    subprocess.run([*create, "--cluster-replicas", "1", "--cluster-yes"], check=True, capture_output=True)

    def settled():
        lines = [said(port, "cluster", "nodes") for port in ports]
        return "handshake" not in str(lines) and all(line.count("slave") == 3 for line in lines)

    eventually(settled)
    eventually(lambda: sum("master_link_status:up" in said(port, "info", "replication") for port in ports) == 3)
    yield ports, processes
    for process in processes.values():
        stop(process)


def test_redis_master_that_is_killed(nodes, tmp_path):
    ports, processes = nodes
    listing = subprocess.run(
        ["redis-cli", "-p", str(ports[0]), "cluster", "nodes"], check=True, capture_output=True, text=True
    ).stdout
    master = next(line.split() for line in listing.splitlines() if "master" in line and "10923" in line)
    # Neither the first node nor the one that the client is told of.
    run = Run(tmp_path, component="redis", host="127.0.0.1", port=ports[0], redis_slots="10923-16383", crowd=40)
    run.await_writing()
    run.fault()
    died = processes[int(master[1].partition("@")[0].rpartition(":")[2])]
    died.kill()
    died.wait()
    run.await_acknowledged(series="without WAIT", since=time.time())
    result = run.finish()
    waited, plain = result["series"]
    assert result["passed"], result["problems"]
    # The shard is gone for the node timeout of 2 s, and back soon after; but without a replica nothing is safe.
    assert lasted_until(result, run.injected + 1, number=1)
    assert plain["longest_gap_seconds"] == result["longest_gap_seconds"] > 1
    assert waited["lost"] == 0
    assert waited["gap_began_seconds"] + waited["longest_gap_seconds"] == pytest.approx(result["seconds"], abs=0.002)
    assert any("WAIT confirmed 0 of" in error for error in waited["errors"])
    assert result["crowd"] | {"errors": {}} == {
        "clients": 40,
        "connected": 40,
        "broken": 0,
        "longest_away_seconds": 0,
        "errors": {},
    }, "they were with another member"


# Consul


@pytest.fixture
def agent(tmp_path):
    if not CONSUL:
        pytest.skip("no Consul binary: set CONSUL_BIN to the path of one")
    http, rpc, serf, dns = free_ports(4)
    options = f"-dev -bind=127.0.0.1 -http-port={http} -server-port={rpc} -serf-lan-port={serf} -serf-wan-port=-1"
    options += f" -dns-port={dns} -grpc-port=-1 -grpc-tls-port=-1"
    with (tmp_path / "log").open("w") as log:
        process = subprocess.Popen([CONSUL, "agent", *options.split()], stdout=log, stderr=log)
    yield f"http://127.0.0.1:{http}", process
    stop(process)


def test_consul_that_stands_still(agent, tmp_path):
    url, process = agent
    run = Run(tmp_path, component="consul", host=url)
    run.await_writing()
    run.fault()
    process.send_signal(signal.SIGSTOP)
    back = run.await_outage(4)
    process.send_signal(signal.SIGCONT)
    run.await_acknowledged(since=back)
    result = run.finish()
    assert result["passed"], result["problems"]
    assert lasted_until(result, back) and result["longest_gap_seconds"] > 2


# RabbitMQ


@pytest.fixture
def broker(place):
    if not RABBITMQ:
        pytest.skip("no rabbitmq-server")
    port, distribution = free_ports(2)
    home = place / "home"
    home.mkdir()
    user = pwd.getpwnam("rabbitmq") if os.geteuid() == 0 else pwd.getpwuid(os.geteuid())
    os.chown(home, user.pw_uid, user.pw_gid)
    environment = {
        "PATH": os.environ["PATH"],
        "HOME": str(home),
        "RABBITMQ_NODENAME": f"probe{port}@localhost",
        "RABBITMQ_NODE_PORT": str(port),
        "RABBITMQ_NODE_IP_ADDRESS": "127.0.0.1",
        "RABBITMQ_DIST_PORT": str(distribution),
        "RABBITMQ_MNESIA_BASE": str(home),
        "RABBITMQ_LOG_BASE": str(home),
        "RABBITMQ_PID_FILE": str(home / "pid"),
        "RABBITMQ_ENABLED_PLUGINS_FILE": str(home / "plugins"),
        "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": "+S 1 +sbwt none",
        "ERL_EPMD_PORT": str(free_ports(3)[2]),
    }
    account = {"user": user.pw_uid, "group": user.pw_gid, "extra_groups": []} if os.geteuid() == 0 else {}

    running: list[subprocess.Popen] = []

    def start() -> None:
        process = subprocess.Popen(
            [RABBITMQ], env=environment, cwd="/", stdout=subprocess.DEVNULL, start_new_session=True, **account
        )
        running.append(process)
        eventually(lambda: socket.create_connection(("127.0.0.1", port), 1).close() is None, 300)

    def kill() -> None:
        process = running.pop()
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()

    try:
        start()
        yield port, kill, start
    finally:
        kill()
        # It refuses to end as long as it hasn't noticed that its node is gone.
        epmd = ["epmd", "-port", environment["ERL_EPMD_PORT"], "-kill"]
        eventually(lambda: "Killed" in subprocess.run(epmd, check=False, capture_output=True, text=True).stdout)


def test_rabbitmq_that_is_killed_keeps_what_it_confirmed(broker, tmp_path):
    port, kill, restart = broker
    run = Run(tmp_path, component="rabbitmq", host="127.0.0.1", port=port, username="guest", password="guest", crowd=40)
    assert run.await_writing()["target"] == "failover-test_1"
    run.fault()
    kill()
    back = time.time()
    restart()
    run.await_acknowledged(since=back)
    result = run.finish()
    assert result["passed"], result["problems"]
    assert lasted_until(result, back)
    assert "longest_read_gap_seconds" in result["series"][0]
    assert came_back(result)


def test_a_crowd_that_does_not_get_in_is_said_before_anything_is_written(database, tmp_path):
    run = Run(tmp_path, **of_database(database), crowd=150, wait_seconds=5)  # more than PostgreSQL takes
    waited = module(run.place, state="writing").result(300)
    assert waited["failed"] and "of 150 idle clients could connect within 5 s" in waited["msg"], waited
    assert "too many clients" in waited["msg"], waited
    assert run.process.result(300)["failed"]

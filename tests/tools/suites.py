"""The suites, which hold all tests that `make ci` omits, and the roles that CI applies to hosts."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from tests.tools import dependencies, molecule, stages
from tests.tools.molecule_hosts import RELEASES
from tests.tools.run import Step, pytest
from tests.tools.servers import servers
from tests.tools.stages import CONVERGE, LAB, NEW_HOSTS, PYTHON, REMOVE_LAB, TOOL, on_lab, under_load, with_environment


@dataclass(frozen=True)
class Suite:
    about: str
    sources: Sequence[str]  # git pathspecs; `make test-due` runs the suite if one of their files changed
    setup: Sequence[Step]
    steps: Callable[[], Sequence[Step]]
    packages: Sequence[str] = dependencies.LAB


COLLECTION = ("roles", "playbooks", "plugins", "programs", "meta", "site.yml", "requirements.txt")
RUNTIME = ("runtime/src", "runtime/requirements*")
HOSTS = (*COLLECTION, "lab", "inventories", "tests/e2e", "tests/paced.py", ":!*migrat*")
PLATFORM = (*HOSTS, *RUNTIME)

TOPOLOGY = {"SIZE": "full", "LAB_MORE_HOSTS": "tests/e2e/topology_hosts.yml"}
TOPOLOGY_INVENTORY = ("--inventory=inventories/lab", f"--inventory={TOPOLOGY['LAB_MORE_HOSTS']}")
BUCKET = {**stages.SMALL, "LAB_BUCKET": "1"}
CHECK_NEW_HOSTS = Step("check mode on new hosts", [*TOOL, "fresh"], needs=[NEW_HOSTS.name])

LOOPBACK = [stages.BINARIES, stages.RUNTIME_VENV]
THREE_HOSTS = [REMOVE_LAB, *with_environment(stages.SMALL, NEW_HOSTS, CONVERGE)]
WITH_BUCKET = [REMOVE_LAB, *with_environment(BUCKET, NEW_HOSTS, CONVERGE)]
SEPARATE_HOSTS = [REMOVE_LAB, *with_environment(TOPOLOGY, NEW_HOSTS, CHECK_NEW_HOSTS, CONVERGE)]


def named_files(*names: str) -> list[Step]:
    return [on_lab(name.replace("_", " "), "-s", f"tests/e2e/{name}.py") for name in names]


def program(name: str) -> Step:
    return Step(name, [PYTHON, "-m", f"tests.e2e.{name}"], show=True)


def play(name: str, *arguments: str, needs: Sequence[str] = ()) -> Step:
    return Step(name, ["ansible-playbook", *arguments], needs=needs)


def topology() -> list[Step]:
    return with_environment(
        TOPOLOGY,
        stages.SECOND_RUN,
        Step("check mode on the installed lab", [*TOOL, "check"]),
        Step("an upgrade changes nothing", [*TOOL, "upgrade"]),
        pytest("the lab from end to end", "-n", "3", "tests/e2e", "--inventory=.lab/inventory", *stages.extra()),
        pytest("quorum and mirrored queues", stages.WITH_ITS_BROKER, environment=servers("full")),
        Step("status", [*LAB, "status"], show=True),
        pytest("a missing member is named", stages.STOPS_MEMBERS),
    )


def topology_faults() -> list[Step]:
    failover = (*TOPOLOGY_INVENTORY, "playbooks/failover_test.yml", "-e")
    grown = {"LAB_MORE_HOSTS": f"{TOPOLOGY['LAB_MORE_HOSTS']},tests/e2e/grown.yml"}
    return with_environment(
        TOPOLOGY,
        play("a killed leader loses nothing", *failover, "@tests/e2e/failover.yml"),
        pytest("Redis and RabbitMQ are restored", "tests/e2e/restore.py"),
        play("PostgreSQL is restored", *TOPOLOGY_INVENTORY, "tests/e2e/restore_postgresql.yml"),
        pytest("a rolling reboot", "tests/e2e/reboot.py"),
        Step("two more hosts", [*LAB, "hosts"], grown, show=True),
        play("scaling out and in loses nothing", *failover, "@tests/e2e/scaling.yml", needs=["two more hosts"]),
    )


def interruptions() -> list[Step]:
    return with_environment(
        {"SIZE": "full", "LAB_MORE_HOSTS": "tests/e2e/platform_hosts.yml,tests/e2e/registry_hosts.yml"},
        NEW_HOSTS,
        program("interrupted"),
        play("a backup host is lost", "-i", ".lab/inventory", "tests/e2e/backup_host_dies.yml", needs=["interrupted"]),
    )


def upgrade_from(release: str) -> Suite:
    step = pytest(f"from {release}", "-s", "tests/e2e/upgrade.py", "-k", release, show=True)
    return Suite(f"27 hosts: an upgrade from the release {release} under load", PLATFORM, [REMOVE_LAB], lambda: [step])


#: In running order. Among the suites that share a lab, those that change the lab most come last.
SUITES = {
    "operations": Suite(
        "Loopback: restarts, upgrades, rotations, status, drift, bundles, the edge's roles, monitoring and alerts",
        (*COLLECTION, *RUNTIME, "tests/integration", "tests/quality", "tests/unit", "lab", ":!*migrat*"),
        LOOPBACK,
        lambda: [stages.loopback_tests("operations", "tests/integration", "tests/quality", "tests/unit")],
        (*dependencies.SERVERS, *dependencies.MONITORING, *dependencies.OPERATIONS),
    ),
    "stores": Suite(
        "Loopback: scaling, backups, recovery and migration of the data stores",
        (*COLLECTION, "tests/integration", "tests/paced.py", "runtime/src/sutazai_runtime/history"),
        LOOPBACK,
        lambda: [stages.loopback_tests("stores", "tests/integration")],
        (*dependencies.SERVERS, "patroni", "python3-pysyncobj", "docker-registry", "skopeo"),
    ),
    "runtime": Suite(
        "Loopback: the processes of the agent, the workers, the autoscaler and the Redis copier; agent frameworks",
        ("runtime", "roles/rabbitmq", "roles/redis*", "plugins/*redis*", "tests/integration/*_server*.py"),
        LOOPBACK,
        lambda: [stages.runtime_tests(*stages.marked("runtime", "runtime/tests"))],
        dependencies.SERVERS,
    ),
    "compatibility": Suite(
        "All checks of `ansible-test sanity`, and the newest Ansible",
        (*COLLECTION, "tests/newest.txt"),
        [],
        lambda: [stages.SANITY, stages.NEWEST],
    ),
    "gate": Suite(
        "Three hosts with an application and a bucket: one platform's life, from the last release to a rebuild",
        PLATFORM,
        [],
        list,
        (*dependencies.LAB, "chromium", "postgresql", "python3-psycopg2", "restic", "seaweedfs"),
    ),
    "components": Suite(
        "Three hosts: all end-to-end tests, the modules against the lab's servers, and a second controller",
        (*PLATFORM, *stages.TALK_TO_THE_LAB),
        THREE_HOSTS,
        lambda: [
            *stages.components(),
            pytest("modules against the lab's servers", *stages.TALK_TO_THE_LAB, environment=servers("small")),
            *named_files("second_controller"),
        ],
        (*dependencies.LAB, "chromium", "postgresql", "python3-psycopg2"),
    ),
    "manual": Suite(
        "Three hosts: the manual's shell examples, and ten model clients, which need Node.js 20 or newer",
        (*PLATFORM, "docs", "README.md"),
        THREE_HOSTS,
        lambda: [*named_files("manual"), program("model_clients")],
    ),
    "restarts": Suite(
        "Three hosts under load: each host is killed, every component restarts, and the CA is rotated",
        PLATFORM,
        THREE_HOSTS,
        lambda: [
            under_load("each host, killed in turn", "killed"),
            under_load("rolling restarts and rotations fail no request", "rolling_restart or ca_rotation"),
            under_load("a restore of Consul keeps the database leader", "restore_of_consul"),
            under_load("short certificates renew twice", "renew_twice"),
        ],
    ),
    "slow-requests": Suite(
        "Three hosts: model requests of up to 15 minutes, while the agents, workers and proxies restart",
        (*PLATFORM, "runtime/tests/slow_model.py"),
        THREE_HOSTS,
        lambda: named_files("slow_requests"),
    ),
    "partial-failures": Suite(
        "Three hosts with a stub model: broken links, isolated and frozen hosts, stopped and frozen units, and 30 seeded faults",
        (*PLATFORM, "runtime/tests/slow_model.py"),
        THREE_HOSTS,
        lambda: named_files("partial_failures"),
    ),
    "application-models": Suite(
        "Three hosts: an application's Ollama client with a budget, the stop switch, frozen models and a killed host",
        (*PLATFORM, "runtime/tests/slow_model.py"),
        THREE_HOSTS,
        lambda: named_files("application_models"),
    ),
    "team": Suite(
        "Three hosts: two runs at once, an old commit, and a revoked key and a release while each host is down",
        PLATFORM,
        THREE_HOSTS,
        lambda: named_files("team"),
    ),
    "passwords": Suite(
        "Three hosts under load: the passwords of Redis, RabbitMQ and PostgreSQL are rotated",
        PLATFORM,
        THREE_HOSTS,
        lambda: [under_load("password rotations fail no request", "password_rotation")],
    ),
    "applications": Suite(
        "Three hosts: the sample applications through an update, killed hosts, a drain, a build and a removal",
        PLATFORM,
        THREE_HOSTS,
        lambda: named_files("application_faults", "application_operations"),
    ),
    "disasters": Suite(
        "Three hosts under load: cold starts, a host's replacement, and the recovery from two destroyed hosts",
        PLATFORM,
        THREE_HOSTS,
        lambda: named_files("disasters"),
    ),
    "growth": Suite(
        "Three hosts under load: scaling out to five hosts, and the removal of a node with applications",
        PLATFORM,
        THREE_HOSTS,
        lambda: [under_load("growth to five hosts", "growth"), under_load("a node is removed", "removed_node")],
    ),
    "application-data": Suite(
        "Three hosts and a bucket: releases, restores of one application, moved volumes, and jobs on killed hosts",
        PLATFORM,
        WITH_BUCKET,
        lambda: with_environment(
            BUCKET, *named_files(*(f"application_{name}" for name in ("releases", "restore", "volumes", "durability")))
        ),
        (*dependencies.LAB, "restic", "seaweedfs"),
    ),
    "drills": Suite(
        "Three hosts and a bucket: the restore drill, a rebuild, Neo4j's failover, power failures and a full disk",
        PLATFORM,
        WITH_BUCKET,
        lambda: [
            pytest(name, "-sx", f"tests/e2e/{name}.py", stages.SMALL_INVENTORY, environment=BUCKET, show=True)
            for name in ("offsite", "graph_failover", "power_faults")
        ],
        (*dependencies.LAB, "restic", "seaweedfs"),
    ),
    "topology": Suite(
        "19 hosts: three Consul servers, quorum and mirrored queues, six Redis nodes, replicated PostgreSQL and a gateway pair",
        (*HOSTS, stages.WITH_ITS_BROKER, stages.STOPS_MEMBERS),
        SEPARATE_HOSTS,
        topology,
        (*dependencies.LAB, "chromium"),
    ),
    "topology-faults": Suite(
        "The same 19 hosts: killed leaders, restores, reboots and the scaling of Redis",
        HOSTS,
        SEPARATE_HOSTS,
        topology_faults,
    ),
    "trial": Suite(
        "One host: check mode, the installation with Ansible's default settings, and a second run",
        PLATFORM,
        [REMOVE_LAB],
        lambda: with_environment(
            {"SIZE": "trial"},
            *(NEW_HOSTS, CHECK_NEW_HOSTS, *with_environment({"LAB_STRATEGY": "linear"}, CONVERGE)),
            *(stages.CURL, stages.SECOND_RUN),
        ),
    ),
    "trial-growth": Suite(
        "One host with an application grows to three under load; then the platform is uninstalled",
        PLATFORM,
        [REMOVE_LAB],
        lambda: with_environment(
            {"SIZE": "trial"},
            NEW_HOSTS,
            pytest("one host to three", "-sx", "tests/e2e/trial_growth.py", "--inventory=.lab/inventory", show=True),
        ),
    ),
    "debian": Suite(
        "Three hosts with applications: the upgrade from Debian 12 to 13 under load, with an interruption",
        PLATFORM,
        [REMOVE_LAB],
        lambda: with_environment(
            {**stages.SMALL, "LAB_RELEASE": "bookworm"},
            NEW_HOSTS,
            pytest("Debian 12 to 13", "-sx", "tests/e2e/debian_upgrade.py", stages.SMALL_INVENTORY, show=True),
        ),
    ),
    "upgrade-applications": Suite(
        "Three hosts with applications and a bucket: an upgrade from the last release under load",
        PLATFORM,
        [REMOVE_LAB],
        lambda: [pytest("from the last release", "-s", "tests/e2e/upgrade_three_hosts.py", show=True)],
        (*dependencies.LAB, "restic", "seaweedfs"),
    ),
    "upgrade": upgrade_from("b4c154f0"),
    "upgrade-older": upgrade_from("f2d8f8c"),
    "interruptions": Suite(
        "27 hosts: each layer's installation is killed, interrupted and resumed; then a backup host is lost",
        PLATFORM,
        [REMOVE_LAB],
        interruptions,
    ),
    "offline": Suite(
        "Separate hosts: the four clusters are installed from a bundle, without a network",
        HOSTS,
        [REMOVE_LAB],
        lambda: with_environment({"SIZE": "full", "LAB_MORE_HOSTS": ""}, program("airgap")),
    ),
    "volumes": Suite(
        "Four hosts: GlusterFS through locks, a partition, a split-brain, killed hosts, lost and full disks, and a new CA",
        ("roles/glusterfs", "plugins/*glusterfs*", "plugins/module_utils/volumes/members.py", "tests/e2e/volumes.py"),
        [],
        lambda: [pytest("the replicated file system", "-sx", "tests/e2e/volumes.py", show=True)],
    ),
    "web": Suite(
        "Loopback: Wagtail, JupyterLab and Streamlit in Chromium, and an MCP server, behind the edge",
        ("roles/haproxy", "roles/fabio", "roles/envoy_gateway", "plugins/module_utils/gateway", "tests/e2e/*web*"),
        LOOPBACK,
        lambda: [pytest("web applications", "-s", "tests/e2e/application_web.py", environment=servers(), show=True)],
        (*dependencies.SERVERS, "chromium"),
    ),
    "addresses": Suite(
        "One emulated machine: Swarm's virtual IP addresses behind nginx, through a release and a crash",
        ("plugins/module_utils/swarm", "plugins/*application_network*", "tests/e2e/application_addresses.py"),
        [],
        lambda: [pytest("stable service addresses", "-s", "tests/e2e/application_addresses.py", show=True)],
    ),
    "vm": Suite(
        "One emulated machine: kernel settings, time, AppArmor, the firewall, the watchdog, a reboot and a power cut",
        HOSTS,
        [],
        lambda: [pytest("the roles on a virtual machine", "-s", "tests/e2e/virtual_machine.py", show=True)],
    ),
}
#: Other names that SUITE accepts.
ALIASES = {
    "clusters": ["topology"],
    "failover": ["topology-faults"],
    "faults": ["restarts"],
    "outages": ["restarts"],
    "servers": ["stores", "components"],
    "services": ["components"],
    "none": [],
}
#: Applied to the three-host lab. Its second run of site fails if one of them is missing from the output.
EVERY_RUN = frozenset(
    {
        *("agent", "alertmanager", "artifact", "autoscaler", "backups", "base", "celery", "consul", "consul_service"),
        *("docker", "envoy_gateway", "exporter", "fabio", "guard", "haproxy", "keepalived", "ollama", "patroni"),
        *("pgbackrest", "pgbouncer", "pki", "prometheus", "rabbitmq", "redis", "registrar", "registry", "runtime"),
        *("swarm", "firewall", "applications", "application_network", "application_postgresql", "application_proxy"),
        *("application_redis", "application_backups", "edge_fence", "glusterfs", "log_shipper", "victorialogs"),
    }
)
FULL_LAB = "lab only: `make lab SIZE=full`"
NO_SERVER = (
    "**never run with the real server in CI or the lab**; only the generated configuration and the tasks are tested"
)
#: Roles that CI doesn't apply, and where they are tested.
NEVER = {
    "chroma": FULL_LAB,
    "envoy": "lab only: `make molecule`",
    "llama_server": "lab only: `make test SUITE=components`",
    "failover": "lab only: `make test SUITE=topology-faults`",
    "flower": "lab only: `make molecule`",
    "jaeger": FULL_LAB,
    "neo4j": FULL_LAB,
    "offsite": "lab only: `make test SUITE=drills`",
    "otel_collector": FULL_LAB,
    "redis_copier": "lab only: `make migration-demo`",
    "victoriametrics": FULL_LAB,
    "grafana": NO_SERVER,
    "kong": NO_SERVER,
    "qdrant": NO_SERVER,
}


def scenario(run: molecule.Run) -> tuple[str, Suite]:
    """A Molecule scenario on one Debian release, with the name under which its result is recorded."""
    command = [PYTHON, "-m", "tests.tools.molecule", run.scenario, run.debian]
    step = Step(f"{run.scenario} on Debian {run.debian}", command, show=True)
    sources = [f"molecule/{run.scenario}", ".config/molecule", "plugins/module_utils/common"]
    for role in molecule.roles_of(run.scenario):
        sources += [f"roles/{role}", f"plugins/*{role}*", f"programs/*{role}*", f"tests/e2e/test_{role}*"]
    return f"molecule/{run.scenario}/{run.debian}", Suite(step.name, sources, [], lambda: [step])


def scenarios(runnable: bool = True) -> dict[str, Suite]:
    """By default, only the scenarios whose servers are available."""
    names = [name for name in molecule.scenarios() if not (runnable and molecule.missing_variables(name))]
    runs = (molecule.Run(name, debian) for name in names for debian in RELEASES)
    return dict(map(scenario, runs))


def chosen(names: str) -> dict[str, Suite]:
    """The suites that a value of SUITE names, in running order."""
    if not names:
        return {}
    known = SUITES | scenarios()
    aliases = ALIASES | {
        "molecule": [name for name in known if name not in SUITES],
        "variants": ["compatibility", *(scenario(run)[0] for run in molecule.selection(True))],
    }
    wanted = {each for name in names.split(",") for each in aliases.get(name, [name])}
    if unknown := sorted(wanted - set(known)):
        raise SystemExit(f"SUITE={unknown[0]} is not known. Use {', '.join(SUITES)}, molecule or none.")
    return {name: suite for name, suite in known.items() if name in wanted}


def role_rows() -> list[str]:
    rows = [("CI, every run", sorted(EVERY_RUN))]
    rows += [(reason, [role for role in NEVER if NEVER[role] == reason]) for reason in dict.fromkeys(NEVER.values())]
    return [f"| {', '.join(roles)} | {when} |" for when, roles in rows]

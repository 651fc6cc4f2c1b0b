"""The suites, which hold all tests that `make ci` omits, and the roles that CI applies to hosts."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from tests.tools import dependencies, gate, molecule, stages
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


def roles(*names: str, part: str = "") -> tuple[str, ...]:
    """The files of these roles, or one folder of each, and the plugins and programs that are named after them."""
    return tuple(
        each for name in names for each in (f"roles/{name}/{part}*", f"plugins/*{name}*", f"programs/*{name}*")
    )


def e2e(*names: str) -> tuple[str, ...]:
    return tuple(f"tests/e2e/{name}*" for name in names)


# Only the gate depends on everything. Another suite lists the code that the gate does not run, or runs in another way.
CODE = ("playbooks", "plugins", "programs", "meta", "site.yml", "requirements.txt")
RUNTIME = ("runtime/src", "runtime/requirements*")
STORES = ("consul", "patroni", "pgbackrest", "rabbitmq", "redis", "chroma", "neo4j", "qdrant", "offsite", "*backups")
MIGRATION = (
    "playbooks/migrate",
    "plugins/*migrat*",
    "programs/*migrat*",
    "roles/redis_copier/tasks",
    "runtime/src/*copier*",
)
CLUSTERS = (*roles("consul", "rabbitmq", "redis", "patroni", part="tasks"), "playbooks/rolling_upgrade.yml")
NEW_INVENTORY = ("examples/inventory", "*new_inventory*")
#: A new version, or a change that needs an upgrade note.
FORMATS = ("galaxy.yml", "docs/operate/upgrades.md")
SCALING = ("playbooks/scale*",)

TOPOLOGY = {"SIZE": "full", "LAB_MORE_HOSTS": "tests/e2e/topology_hosts.yml"}
TOPOLOGY_INVENTORY = ("--inventory=inventories/lab", f"--inventory={TOPOLOGY['LAB_MORE_HOSTS']}")
CHECK_NEW_HOSTS = Step("check mode on new hosts", [*TOOL, "fresh"], needs=[NEW_HOSTS.name])

LOOPBACK = [stages.BINARIES, stages.RUNTIME_VENV]
THREE_HOSTS = [REMOVE_LAB, *with_environment(stages.SMALL, NEW_HOSTS, CONVERGE)]
SEPARATE_HOSTS = [REMOVE_LAB, *with_environment(TOPOLOGY, NEW_HOSTS, CHECK_NEW_HOSTS, CONVERGE)]


def named_files(*names: str) -> list[Step]:
    return [on_lab(name.replace("_", " "), "-s", f"tests/e2e/{name}.py") for name in names]


def program(name: str) -> Step:
    return Step(name, [PYTHON, "-m", f"tests.e2e.{name}"], show=True)


def play(name: str, *arguments: str, needs: Sequence[str] = ()) -> Step:
    return Step(name, ["ansible-playbook", *arguments], needs=needs)


def topology() -> list[Step]:
    every_test = ("tests/e2e", "--inventory=.lab/inventory", *stages.extra())
    return with_environment(
        TOPOLOGY,
        stages.SECOND_RUN,
        Step("check mode on the installed lab", [*TOOL, "check"]),
        Step("an upgrade changes nothing", [*TOOL, "upgrade"]),
        pytest("the lab from end to end", "-n", "3", "-m", "not disruptive", *every_test),
        pytest("tests that stop a service", "-m", "disruptive", *every_test),
        pytest("quorum and mirrored queues", stages.WITH_ITS_BROKER, environment=servers("full")),
        Step("status", [*LAB, "status"], show=True),
        pytest("a missing member is named", stages.STOPS_MEMBERS),
    )


def topology_faults() -> list[Step]:
    failover = (*TOPOLOGY_INVENTORY, "playbooks/failover_test.yml", "-e")
    grown = {"LAB_MORE_HOSTS": f"{TOPOLOGY['LAB_MORE_HOSTS']},tests/e2e/grown.yml"}
    return with_environment(
        TOPOLOGY,
        pytest("each gateway is killed and restarted", "-s", "tests/e2e/gateway_faults.py", show=True),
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


#: In running order. Among the suites that share a lab, those that change the lab most come last.
SUITES = {
    "gate": Suite(
        "Three hosts with an application and a bucket: one platform's life, from the last release to a rebuild",
        (
            "roles",
            *CODE,
            *RUNTIME,
            "examples/inventory",
            "lab",
            *e2e("gate", "test_", "ledger", "small_lab", "conftest", "applications"),
            "tests/tools/gate.py",
            "tests/paced.py",
            ":!*migrat*",
        ),
        [],
        list,  # tests/tools/gate.py has the steps
        (*dependencies.LAB, "chromium", "postgresql", "python3-psycopg2", "restic", "seaweedfs"),
    ),
    "operations": Suite(
        "Loopback: restarts, upgrades, rotations, status, drift, bundles, the edge's roles, monitoring and alerts",
        ("roles", *CODE, "tests/integration", ":!*migrat*", *(f":!roles/{name}/templates/*" for name in STORES)),
        LOOPBACK,
        lambda: [stages.loopback_tests("operations", "tests/integration", "tests/quality", "tests/unit")],
        (*dependencies.SERVERS, *dependencies.MONITORING, *dependencies.OPERATIONS),
    ),
    "stores": Suite(
        "Loopback: scaling, backups, recovery and migration of the data stores",
        (
            *roles(*STORES),
            "plugins/*postgresql*",
            "plugins/*recovery*",
            "plugins/*failover*",
            *MIGRATION,
            "tests/integration",
            "runtime/src/*history*",
        ),
        LOOPBACK,
        lambda: [stages.loopback_tests("stores", "tests/integration")],
        (*dependencies.SERVERS, "patroni", "python3-pysyncobj", "docker-registry", "skopeo"),
    ),
    "runtime": Suite(
        "Loopback: the processes of the API server, the workers, the autoscaler and the Redis copier; agent frameworks",
        ("runtime", "roles/rabbitmq", "roles/redis*", "plugins/*redis*", "tests/integration/*_server*.py"),
        LOOPBACK,
        lambda: [stages.runtime_tests(*stages.marked("runtime", "runtime/tests"))],
        dependencies.SERVERS,
    ),
    "compatibility": Suite(
        "All checks of `ansible-test sanity`, and the oldest supported Ansible",
        ("plugins", "meta/runtime.yml", "requirements.txt", "tests/oldest.txt", "tests/pylint_exemptions.yml"),
        [],
        lambda: [stages.SANITY, stages.OLDEST],
    ),
    "examples": Suite(
        "Three hosts: the manual's shell examples, and ten model clients, which need Node.js 20 or newer",
        ("README.md", "docs/start", "docs/operate", *e2e("manual", "model_clients")),
        THREE_HOSTS,
        lambda: [*named_files("manual"), program("model_clients")],
    ),
    "certificates": Suite(
        "Three hosts under load: certificates that last minutes renew twice",
        (*roles("pki"), *e2e("short_certificates")),
        THREE_HOSTS,
        lambda: [under_load("short certificates renew twice", "renew_twice")],
    ),
    "slow-requests": Suite(
        "Three hosts: model requests of up to 15 minutes, while the API servers, workers and proxies restart",
        (*RUNTIME, *roles("celery", "agent", "ollama", part="defaults"), "runtime/tests/slow_model.py", *e2e("slow_")),
        THREE_HOSTS,
        lambda: named_files("slow_requests"),
    ),
    "durable-jobs": Suite(
        "Three hosts: the example `durable_jobs` while each host is killed",
        ("examples/durable_jobs", *e2e("application_durability", "durability")),
        THREE_HOSTS,
        lambda: named_files("application_durability"),
    ),
    "graph": Suite(
        "Three hosts: the host of Neo4j's primary is killed",
        (*roles("neo4j"), *e2e("graph_failover")),
        THREE_HOSTS,
        lambda: named_files("graph_failover"),
    ),
    "builds-and-volumes": Suite(
        "Three hosts and a bucket: built images and their clean-up, a lost local volume, and its move to a replicated one",
        (
            *roles("applications", "application_backups", "registry", part="tasks"),
            *e2e("application_releases", "application_vol"),
        ),
        [REMOVE_LAB, *with_environment({"LAB_BUCKET": "1"}, *THREE_HOSTS[1:])],
        lambda: named_files("application_releases", "application_volumes"),
        (*dependencies.LAB, "restic", "seaweedfs"),
    ),
    "growth": Suite(
        "Three hosts under load: a node with applications joins and leaves; then two quorums, the edge and the models grow",
        (*SCALING, *e2e("under_load")),
        THREE_HOSTS,
        lambda: [under_load("a node joins and leaves", "removed_node"), under_load("growth to five hosts", "growth")],
    ),
    "power": Suite(
        "Three hosts: `failover_test` with a full disk, a stopped failure domain, and all hosts off",
        (*roles("failover"), *e2e("power_faults")),
        [REMOVE_LAB, *THREE_HOSTS[1:]],  # its own lab, because it adds a host
        lambda: named_files("power_faults"),
    ),
    "cloud": Suite(
        "Three hosts behind a provider's load balancer: a rolling restart and killed hosts",
        (*roles("haproxy", part="tasks"), "playbooks/smoke_test.yml", *e2e("external_address")),
        [REMOVE_LAB, *with_environment({"LAB_LOAD_BALANCER": "1"}, *THREE_HOSTS[1:])],
        lambda: named_files("external_address"),
        (*dependencies.LAB, "haproxy"),
    ),
    "migration": Suite(
        "Three hosts and a Compose host: the migration, its rollback and its end, while clients write",
        (*MIGRATION, "lab/compose_*", "benchmarks/migration_compose"),
        [REMOVE_LAB],
        lambda: with_environment(
            {"SIZE": "small", "LAB_COMPOSE_PLATFORM": "1"},
            *(NEW_HOSTS, CONVERGE),
            Step("migrate", [PYTHON, "-m", "benchmarks", "migration_compose"], needs=[CONVERGE.name], show=True),
        ),
    ),
    "topology": Suite(
        "22 hosts: three Consul servers, quorum and mirrored queues, six Redis nodes, replicated PostgreSQL, a gateway pair and agents",
        (*CLUSTERS, "inventories/lab", *e2e("topology"), stages.WITH_ITS_BROKER, stages.STOPS_MEMBERS),
        SEPARATE_HOSTS,
        topology,
        (*dependencies.LAB, "chromium"),
    ),
    "topology-faults": Suite(
        "The same 22 hosts: killed gateways and leaders, restores, reboots and the scaling of Redis",
        (
            *roles("redis", "failover", "kong", part="tasks"),
            *SCALING,
            "playbooks/*restore*",
            *e2e("restore", "reboot", "gateway_faults"),
        ),
        SEPARATE_HOSTS,
        topology_faults,
    ),
    "trial": Suite(
        "One host: check mode, the installation with Ansible's default settings, and a second run",
        ("playbooks/site.yml", "playbooks/preflight.yml", *NEW_INVENTORY),
        [REMOVE_LAB],
        lambda: with_environment(
            {"SIZE": "trial"},
            *(NEW_HOSTS, CHECK_NEW_HOSTS, *with_environment({"LAB_STRATEGY": "linear"}, CONVERGE)),
            *(stages.CURL, stages.SECOND_RUN),
        ),
    ),
    "trial-growth": Suite(
        "One host with an application grows to three under load; then the platform is uninstalled",
        ("playbooks/*uninstall*", "plugins/*uninstall*", *NEW_INVENTORY, *e2e("trial_growth")),
        [REMOVE_LAB],
        lambda: with_environment(
            {"SIZE": "trial"},
            NEW_HOSTS,
            pytest("one host to three", "-sx", "tests/e2e/trial_growth.py", "--inventory=.lab/inventory", show=True),
        ),
    ),
    "debian": Suite(
        "Three hosts with applications: the upgrade from Debian 12 to 13 under load, with an interruption",
        ("playbooks/*debian*", "plugins/*debian*", "roles/*/vars/debian-*", *e2e("debian_upgrade")),
        [REMOVE_LAB],
        lambda: with_environment(
            {**stages.SMALL, "LAB_RELEASE": "bookworm"},
            NEW_HOSTS,
            pytest("Debian 12 to 13", "-sx", "tests/e2e/debian_upgrade.py", stages.SMALL_INVENTORY, show=True),
        ),
    ),
    "upgrade": Suite(
        "Three hosts with applications and a bucket: an upgrade from the release b4c154f0, and restores of its backups",
        (*FORMATS, *e2e("upgrade_three_hosts", "upgraded")),
        [REMOVE_LAB],
        lambda: [pytest("from b4c154f0", "-s", "tests/e2e/upgrade_three_hosts.py", show=True)],
        (*dependencies.LAB, "restic", "seaweedfs"),
    ),
    "upgrade-older": Suite(
        "27 hosts: an upgrade from the release f2d8f8c under load",
        (*FORMATS, "tests/e2e/upgrade.py"),
        [REMOVE_LAB],
        lambda: [pytest("from f2d8f8c", "-s", "tests/e2e/upgrade.py", show=True)],
    ),
    "interruptions": Suite(
        "27 hosts: each layer's installation is killed, interrupted and resumed; then a backup host is lost",
        ("plugins/*clustered_service*", "roles/*/tasks/cluster.yml", *e2e("interrupted", "backup_host_dies")),
        [REMOVE_LAB],
        interruptions,
    ),
    "offline": Suite(
        "Separate hosts: the four clusters are installed from a bundle, without a network",
        (*roles("artifact"), "plugins/*bundle*", "playbooks/*bundle*", *e2e("airgap")),
        [REMOVE_LAB],
        lambda: with_environment({"SIZE": "full", "LAB_MORE_HOSTS": ""}, program("airgap")),
    ),
    "volumes": Suite(
        "Four hosts: GlusterFS through locks, a partition, a split-brain, killed hosts, lost and full disks, and a new CA",
        (*roles("glusterfs"), "plugins/module_utils/volumes/members.py", "tests/e2e/volumes.py"),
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
        "Emulated machines: kernel settings, time, AppArmor, the firewall, the watchdog, a power cut and encrypted overlays",
        (*roles("base", "firewall", "application_network"), "lab/vm.py", *e2e("virtual_machine", "overlay_networks")),
        [],
        lambda: [
            pytest("the roles on a virtual machine", "-s", "tests/e2e/virtual_machine.py", show=True),
            pytest("overlays between two nodes", "-s", "tests/e2e/overlay_networks.py", show=True),
        ],
    ),
}
#: Other names that SUITE accepts.
ALIASES = {
    **{name: ["gate"] for name in gate.ALIASES},
    "clusters": ["topology"],
    "failover": ["topology-faults"],
    "application-data": ["gate", "builds-and-volumes"],
    "servers": ["stores", "gate"],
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
NO_SERVER = (
    "**never run with the real server in CI or the lab**; only the generated configuration and the tasks are tested"
)
#: Roles that CI doesn't apply, and where they are tested.
NEVER = {
    **dict.fromkeys(
        ("chroma", "envoy", "flower", "jaeger", "neo4j", "otel_collector", "redis_copier", "victoriametrics"),
        "lab only: `make molecule`",
    ),
    **dict.fromkeys(("failover", "llama_server", "offsite"), "lab only: `make gate`"),
    "grafana": NO_SERVER,
    "kong": "lab only, with your own package in `KONG_PACKAGE_URL`",
    "qdrant": NO_SERVER,
}


def scenario(run: molecule.Run) -> tuple[str, Suite]:
    """A Molecule scenario on one Debian release, with the name under which its result is recorded."""
    command = [PYTHON, "-m", "tests.tools.molecule", run.scenario, run.debian]
    step = Step(f"{run.scenario} on Debian {run.debian}", command, show=True)
    sources = [f"molecule/{run.scenario}", ".config/molecule", "plugins/module_utils/common"]
    for role in molecule.roles_of(run.scenario):
        sources += [*roles(role), *e2e(f"test_{role}")]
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
    """Returns the support matrix's rows about where each role is applied."""
    rows = [(reason, [role for role in NEVER if NEVER[role] == reason]) for reason in dict.fromkeys(NEVER.values())]
    rows += [("CI, every run", ["all others"])]
    return [f"| {', '.join(roles)} | {when} |" for when, roles in rows]

"""--tags with the name of a component or a layer: its installation, its restart in turns and its check, and nothing of the others."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.common import components

from tests.integration.modules import run_ansible
from tests.integration.noting_roles import Platform
from tests.quality.project import CHECKOUT, ROLES, load_yaml, roles, text_of

IMPORTED = [Path(play["ansible.builtin.import_playbook"]) for play in load_yaml(CHECKOUT / "playbooks/site.yml")]
NO_LAYERS = ("preflight", "check_skipped_stores", "check_data", "check_routes", "first")
#: A layer that site.yml imports in parts has the name of their folder.
LAYERS = list(dict.fromkeys(path.parent.name or path.stem for path in IMPORTED if path.stem not in NO_LAYERS))
#: Other roles use these; they are no part of the platform by themselves.
HELPERS = set(components.table().included)
COMPONENTS = sorted(set(roles()) - HELPERS)
#: What rolling_restart.yml calls a component is a tag, too.
RESTARTED = list(dict.fromkeys(role["operated_as"] for role in components.roles_with({}, "restart", "")))
#: How plays name what isn't named as its role.
CALLED = {
    "consul": "Consul's servers",
    "kong": "gateways",
    "envoy_gateway": "gateways",
}
#: What installs a role that is included, not listed in the play's roles.
INSTALLED_BY = {
    "kong": "Apply the gateway role that gateway_engine selects",
    "envoy_gateway": "Apply the gateway role that gateway_engine selects",
    "pgbackrest": "Set up pgBackRest",
}
#: Restarted by a play that knows both, or at once by the role itself, as nobody misses them for a moment.
RESTARTED_BY = {
    "application_postgresql": "application_postgresql : Start or reload",
    "docker": "Rolling restart: Docker: Restart Docker",
    "swarm": "Rolling restart: Docker: Restart Docker",
    "haproxy": "Rolling restart: load balancers: Silence alerts, release the virtual IP and restart",
    "keepalived": "Rolling restart: load balancers: Silence alerts, release the virtual IP and restart",
    **{role: f"{role} : Start or restart" for role in ("registrar", "autoscaler", "log_shipper")},
    **{
        role: f"{role} : Restart "
        for role in (
            *("registry", "redis_copier", "flower", "prometheus", "alertmanager"),
            *("victoriametrics", "grafana", "jaeger", "otel_collector", "victorialogs"),
        )
    },
}
#: The engine is healthy when its Swarm is.
VERIFIED_AS = {"docker": "swarm", "kong": "gateways", "envoy_gateway": "gateways"}
VERIFIED_BY = {
    # The role restarts no host in turn, so the installing play also verifies it.
    "application_backups": "sutazai.platform.application_backups : Read this host's repository",
    # The task that loads the rules also tests them with a new connection, because it must roll them back if that fails.
    "firewall": "sutazai.platform.firewall : Apply the firewall rules and test a new SSH connection",
    # The role runs no server. This task opens each repository in the bucket with the host's keys.
    "offsite": "sutazai.platform.offsite : Create or claim this host's repositories",
}


@dataclass
class Play:
    name: str
    tags: set[str]
    tasks: list[tuple[str, set[str]]] = field(default_factory=list)

    def chosen(self, tag: str) -> Iterator[str]:
        """What --tags runs of it, without what runs in any case."""
        yield from (name for name, tags in self.tasks if tag in tags and "always" not in tags)


def parsed(listing: str) -> dict[str, list[Play]]:
    """What --list-tasks prints, by the playbook's name."""
    playbooks: dict[str, list[Play]] = {}
    for line in listing.splitlines():
        tags = set(re.findall(r"[\w-]+", line.rpartition("TAGS: ")[2]))
        if line.startswith("playbook: "):
            plays = playbooks[Path(line).stem] = []
        elif play := re.match(r"  play #\d+ \(.*?\): (.*)\tTAGS: ", line):
            plays.append(Play(play[1], tags))
        elif task := re.match(r" {6}(\S.*)\tTAGS: ", line):
            plays[-1].tasks.append((task[1], tags))
    return playbooks


@pytest.fixture(scope="module")
def playbooks() -> dict[str, list[Play]]:
    """site.yml and the layers' own, listed in one go."""
    names = [f"playbooks/{name}.yml" for name in ("site", *LAYERS)]
    done = run_ansible("ansible-playbook", "--inventory=localhost,", "--list-tasks", "--tags=all,never", *names)
    assert done.returncode == 0, done.stderr
    return parsed(done.stdout)


def found(plays: list[Play], tag: str) -> list[str]:
    """`play: task` of all that the tag runs."""
    return [f"{play.name}: {task}" for play in plays for task in play.chosen(tag)]


@pytest.mark.parametrize("component", COMPONENTS)
def test_a_components_tag_installs_restarts_and_verifies_it(playbooks, component):
    in_site = found(playbooks["site"], component)
    alone = [steps for steps in (found(playbooks[layer], component) for layer in LAYERS) if steps]
    assert sorted(sum(alone, [])) == sorted(in_site)
    for steps in alone:  # site.yml keeps each layer's order, but runs the agents between the workers' two parts
        remaining = iter(in_site)
        assert all(step in remaining for step in steps)
    wanted = [
        INSTALLED_BY.get(component, f"sutazai.platform.{component} : "),
        VERIFIED_BY.get(component, f"Verify: {VERIFIED_AS.get(component, component)}: "),
    ]
    if component in RESTARTED_BY:
        wanted.append(RESTARTED_BY[component])
    elif (ROLES / component / "tasks/restart.yml").exists():
        wanted.append(f"Rolling restart: {CALLED.get(component, component)}: ")
    assert [step for step in wanted if not any(step in line for line in in_site)] == []


@pytest.mark.parametrize("layer", LAYERS)
def test_a_layers_tag_does_all_of_it(playbooks, layer):
    everything = [
        f"{play.name}: {task}" for play in playbooks[layer] for task, tags in play.tasks if "always" not in tags
    ]
    assert found(playbooks[layer], layer) == everything
    assert found(playbooks["site"], layer) == everything


@pytest.mark.parametrize("name", RESTARTED)
def test_what_is_restarted_by_a_name_is_set_up_by_it(playbooks, name):
    assert any("Verify: " in step for step in found(playbooks["site"], name))


def test_a_failing_application_cannot_prevent_monitoring_and_backups(playbooks):
    tasks = [task for play in playbooks["site"] for task in play.tasks if "always" not in task[1]]
    first = next(index for index, (name, _) in enumerate(tasks) if name.startswith("sutazai.platform.applications : "))
    last = {"application_services", "first_backup", "smoke_test"}  # the backups' timers are installed earlier
    assert [name for name, tags in tasks[first:] if not last & tags] == []


def test_the_manual_has_every_tag():
    section = text_of("docs/operate/changes.md").partition("## Tags\n")[2].partition("\n## ")[0]
    assert "The name of each [role](../reference/README.md) is a tag" in section
    assert [name for name in sorted({*LAYERS, *RESTARTED} - set(COMPONENTS)) if f"`{name}`" not in section] == []


def test_facts_are_there_whatever_the_tag(playbooks):
    """A role in `roles` has its arguments checked with any tag. These may need facts, and a play with tags gathers them for its own only."""
    unsafe = [
        play.name
        for play in playbooks["site"]
        if play.tags and any("Validating arguments" in task for task, tags in play.tasks)
    ]
    assert unsafe == []


# What a role registers: its daemon runs with older settings.
STALE = {"restart_needed": True}
REGISTERED = {
    "redis": {"__redis_service": STALE, "__redis_cluster": {"roles": {"redis-1": "master", "redis-2": "replica"}}},
    "patroni": {"__patroni_restart_turn": "replica"},
    "pgbouncer": {"__pgbouncer_service": STALE},
    "haproxy": {"__haproxy_service": STALE},
    "keepalived": {"__keepalived_service": STALE},
    "chroma": {"__chroma_service": STALE},
    "qdrant": {"__qdrant_service": {"restart_needed": False}},
    "envoy": {"__envoy_service": {"results": [{"restart_needed": False}, STALE]}},
    "registry": {"__registry_service": STALE},
}
GROUPS = {"redis": ["redis-1", "redis-2"], "postgresql": ["pg-1"], "load_balancers": ["lb-1"]}
GROUPS |= {group: ["pg-1"] for group in ("chroma", "qdrant", "mesh", "registry")}
# For what playbooks ask besides the roles.
SILENT = """
from ansible.module_utils.basic import AnsibleModule
AnsibleModule({"print_problems": {}, "restoring": {}}, supports_check_mode=True).exit_json(changed=False, plan={})
"""


def noting(directory: Path, playbook: str) -> Platform:
    modules = ("preflight_inventory", "preflight_host", "preflight_verdict", "package_upgrade")
    made = Platform(directory, playbook, GROUPS, dict.fromkeys(modules, SILENT), platform_vip="10.0.0.9")
    for role in roles():
        for entry in ("main", "restart", "verify", "register"):
            made.write(f"roles/{role}/tasks/{entry}.yml", [made.note(f"{role} {entry} {{{{ inventory_hostname }}}}")])
    for role, registered in REGISTERED.items():
        keep = {"name": "Keep what is registered", "ansible.builtin.set_fact": registered}
        made.write(f"roles/{role}/tasks/main.yml", [made.note(f"{role} main {{{{ inventory_hostname }}}}"), keep])
    return made


def test_the_tag_of_a_cluster_reaches_all_of_its_role(tmp_path):
    """Also what the role includes, and roles that it includes."""
    platform = noting(tmp_path, "site")
    main = platform.collection / "roles/redis/tasks/main.yml"
    platform.write("roles/redis/tasks/more.yml", "- include_role: {name: sutazai.platform.consul_service}\n")
    main.write_text(main.read_text() + "- include_tasks: more.yml\n")
    done = platform.run(None, "--tags=redis")
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr
    log = platform.noted()
    assert sorted(log[:2]) == ["redis main redis-1", "redis main redis-2"]
    assert sorted(log[2:4]) == ["consul_service main redis-1", "consul_service main redis-2"]
    assert log[4:6] == ["redis restart redis-2", "redis restart redis-1"]
    assert sorted(log[6:]) == ["redis verify redis-1", "redis verify redis-2"]


@pytest.mark.parametrize(
    ("playbook", "tag", "wanted"),
    [
        ("database", "pgbouncer", ["pgbouncer main", "pgbouncer restart", "pgbouncer verify"]),
        # The address has to leave before HAProxy stops; keepalived stops alone.
        (
            "gateway",
            "haproxy",
            ["haproxy main", "keepalived restart", "haproxy restart", "haproxy verify", "haproxy register"],
        ),
        ("gateway", "haproxy_register", ["haproxy register"]),
        ("gateway", "keepalived", ["keepalived main", "keepalived restart", "keepalived verify"]),
        ("memory", "chroma", ["chroma main", "chroma restart", "chroma verify"]),
        ("memory", "memory", ["chroma main", "chroma restart", "chroma verify", "qdrant main", "qdrant verify"]),
        ("mesh", "envoy", ["envoy main", "envoy restart", "envoy verify"]),
        ("registry", "registry", ["registry main", "registry verify"]),  # the role restarts its own daemon
    ],
)
def test_a_component_of_a_layer_leaves_the_others_alone(tmp_path, playbook, tag, wanted):
    platform = noting(tmp_path, playbook)
    done = platform.run(None, f"--tags={tag}")
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr
    assert [line.rpartition(" ")[0] for line in platform.noted()] == wanted


def test_a_tag_inside_a_simple_component_runs_only_its_tasks(tmp_path):
    platform = noting(tmp_path, "memory")
    platform.write(
        "roles/chroma/tasks/main.yml", [platform.note("a"), {**platform.note("b"), "tags": "chroma_install"}]
    )
    done = platform.run(None, "--tags=chroma_install")
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr
    assert platform.noted() == ["b"]


@pytest.mark.parametrize("playbook", ["rolling_restart", "rolling_upgrade"])
def test_where_tags_would_do_half_they_are_refused(tmp_path, playbook):
    platform = noting(tmp_path, playbook)
    done = platform.run(None, "--tags=redis")
    assert done.returncode != 0
    assert f"-e {playbook}_component=" in " ".join(done.stdout.split())
    assert platform.noted() == []


def test_without_a_virtual_address_haproxy_runs_alone(tmp_path):
    platform = noting(tmp_path, "gateway")
    done = platform.run(platform_vip="")
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr
    assert platform.noted() == [f"haproxy {entry} lb-1" for entry in ("main", "restart", "verify", "register")]


FACTS = """
from ansible.module_utils.basic import AnsibleModule
AnsibleModule(argument_spec={"gather_subset": {"type": "list"}}).exit_json(ansible_facts={"ansible_distribution": "Debian"})
"""


@pytest.mark.parametrize(
    ("playbook", "options"), [("site", []), ("site", ["--start-at-task=Use a fact"]), ("cache", [])]
)
def test_stock_ansible_gathers_facts_once(tmp_path, playbook, options):
    platform = noting(tmp_path, playbook)
    platform.gathering = "implicit"
    platform.write("plugins/modules/facts.py", FACTS)
    use = {**platform.note("{{ ansible_facts['distribution'] }}"), "name": "Use a fact"}
    platform.write("roles/redis/tasks/main.yml", [use, {"set_fact": REGISTERED["redis"]}])
    done = platform.run(
        None, "--tags=redis", "--limit=redis-1", *options, ansible_facts_modules=["sutazai.platform.facts"]
    )
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr
    assert platform.noted()[0] == "Debian"
    assert done.stdout.count("TASK [Gathering Facts]") == 1


def test_the_runtime_is_installed_once_on_each_host(tmp_path):
    groups = {"agents": ["a"], "swarm_managers": ["a", "m"], "flower": ["a", "m", "f"]}
    platform = Platform(tmp_path, "workers", groups, {}, __celery_service={"restart_needed": False})
    for role in ("runtime", "celery", "autoscaler", "flower"):
        platform.write(f"roles/{role}/tasks/verify.yml", [{"meta": "noop"}])
    register = load_yaml(ROLES / "runtime/tasks/install.yml")[-1]["register"]
    platform.write(
        "roles/runtime/tasks/main.yml", [{**platform.note("{{ inventory_hostname }}"), "register": register}]
    )
    done = platform.run()
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr
    assert platform.noted() == ["a", "m", "f"]

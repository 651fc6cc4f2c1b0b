"""Edits of a deployed application, with the real plan and proxy files, and a simulated Swarm. SUTAZAI_TEST_EDITS=200 runs all seeds."""

from __future__ import annotations

import os
import random
import re
import sys

import pytest
import yaml
from ansible_collections.sutazai.platform.plugins.filter.application_deployment import application_deployment
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import application, data, dependents
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.deployment import Context, Deployment
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.managed import Cluster, ServiceError
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.pins import PinError
from ansible_collections.sutazai.platform.plugins.module_utils.volumes.moves import MoveError
from ansible_collections.sutazai.platform.plugins.modules.application_data_info import compare
from ansible_collections.sutazai.platform.plugins.modules.application_directories import stop

from tests.integration.modules import ROOT, run_ansible
from tests.integration.swarm_engine import serving
from tests.integration.test_application_services import Daemon
from tests.unit.plugins import test_applications_lookup as lookup
from tests.unit.plugins.module_utils.swarm import test_application_deployment as simulation
from tests.unit.roles.rendering import Role

pytestmark, query, clock = lookup.needs_compose, lookup.query, simulation.swarm
#: The first value of each choice is the default.
CHOICES = {
    "api": ["api", "web"],
    "image": ["shop:1", "mirror.test/shop:2"],
    "db": ["db", "postgres"],
    "postgres": ["postgres:17", "docker.io/library/postgres:16", "mirror.test/library/postgres:17"],
    "stores": [None, "none", "postgresql"],
    "user": ["acme", "owner"],
    "database": ["acme", "shop"],
    "second": ["flows", "reports", None],
    "redis": ["redis:7", "redis:8", "valkey/valkey:8"],
    "number": ["", "/0", "/1"],
    "variable": ["CACHE", "BROKER"],
    "redis_hosts": ["abc", "abd", "efg"],
    "rabbitmq": ["rabbitmq:3", "rabbitmq:4-management", "mirror.test/rabbitmq:4"],
    "ollama": ["ollama/ollama", "mirror.test/ollama"],
    "volume": ["uploads", "media"],
    "storage": ["local", "replicated", "nfs", "host"],
    "folder": ["one", "two"],
    "node": ["a", "b"],
    "target": ["/data", "/files"],
    "configured": [False, True],
    "profile": [True, False],
    "reader": [True, False],
}
DEFAULT = {key: values[0] for key, values in CHOICES.items()}


def is_container(edit):
    return edit["stores"] == "none" or (not edit["stores"] and "mirror" in edit["postgres"])


def whereabouts(edit):
    """The oracle: where the manual says that each kind of the application's records is."""
    files = {"local": ["volume"], "replicated": ["volume", "folder"], "nfs": ["folder"], "host": ["folder", "node"]}
    container = is_container(edit)
    return {
        "rows": edit["database"] if container else "cluster",
        "flows": None if container else edit["second"],
        "keys": "valkey" in edit["redis"] or edit["redis_hosts"].startswith("a"),
        "server and number": ("valkey" in edit["redis"], edit["number"] == "/1"),
        "messages": "container" if "mirror" in edit["rabbitmq"] else "cluster",
        "models": "container" if "mirror" in edit["ollama"] else None,
        "files": [edit["storage"], *(edit[key] for key in files[edit["storage"]])],
        "exports": edit["profile"] and ("replicated" if edit["storage"] == "replicated" else "local") or None,
    }


def loses(old, new):
    """A program that no variable points to the new target still writes to the old one."""
    after = whereabouts(new)
    moved = old["target"] != new["target"] and not new["configured"]
    return moved or any(place not in (None, after[records]) for records, place in whereabouts(old).items())


def inventory(edit):
    db, volume, storage, folder = edit["db"], edit["volume"], edit["storage"], edit["folder"]
    mount = {"type": "volume", "source": volume, "target": edit["target"]}
    mount |= {"replicated": {"volume": {"subpath": folder}}, "host": {"type": "bind", "source": f"/srv/{folder}"}}.get(
        storage, {}
    )
    if storage == "nfs":  # Docker needs a new name for new options
        mount["source"] = volume = f"{volume}-{folder}"
    environment = {
        "SQL": f"postgresql://{edit['user']}:pw@{db}/{edit['database']}",
        edit["variable"]: f"redis://cache{edit['number']}",
    }
    api = {
        "image": edit["image"],
        "volumes": [mount],
        "environment": environment | {"FILES": edit["configured"] and edit["target"]},
    }
    api["deploy"] = {"placement": {"constraints": [f"node.hostname == {edit['node']}"] if storage == "host" else []}}
    login = {"POSTGRES_USER": edit["user"], "POSTGRES_PASSWORD": "pw", "POSTGRES_DB": edit["database"]}
    services = {
        edit["api"]: api,
        db: {
            "image": edit["postgres"],
            "environment": login,
            "healthcheck": {"test": "true"},
            "volumes": ["rows:/var/lib/postgresql/data"],
        },
        "cache": {"image": edit["redis"], "volumes": ["keys:/data"]},
        "queue": {"image": edit["rabbitmq"], "volumes": ["messages:/var/lib/rabbitmq"]},
        "llm": {"image": edit["ollama"], "volumes": ["models:/var/lib/redis"]},
        "exporter": {"image": "a", "profiles": ["export"], "volumes": ["exports:/out"]},
        **({"reader": {**api, "volumes": [{**mount, "read_only": True}]}} if edit["reader"] else {}),
    }
    volumes = {name: {} for name in ("rows", "keys", "messages", "models", "exports", volume)}
    if storage == "nfs":
        volumes[volume] = {"driver_opts": {"type": "nfs", "o": "addr=10.0.0.9", "device": f":/{folder}"}}
    entry = {"name": "shop", "services": services, "volumes": volumes, "allow": {"host_paths": ["/srv"]}}
    entry |= {"replicate_volumes": storage == "replicated", "profiles": ["export"] * edit["profile"]}
    entry |= {
        "stores": {db: edit["stores"]} if edit["stores"] else {},
        "postgresql": {"databases": [edit["second"]] * bool(edit["second"])},
    }
    return entry, {
        **lookup.GROUPS,
        "application_redis": list(edit["redis_hosts"]),
        "volumes": ["a"] * (storage == "replicated"),
    }


class Platform(Daemon):
    def __init__(self, query, directory, clock):
        super().__init__()
        self.query, self.directory, self.timestamp = query, directory, clock.timestamp
        for node in self.nodes:
            node["Spec"]["Labels"]["sutazai.agents"] = "true"

    def answer(self, method, path, query, body):
        info = {"Swarm": {"LocalNodeState": "active", "NodeID": "a"}}
        return (200, info) if path.endswith("/info") else super().answer(method, path, query, body)

    def get(self, url):
        return {"Swarm": {"NodeID": "a"}} if url == "/info" else super().get(url)

    def check(self, *entries, groups=lookup.GROUPS, abandon=()):
        wanted = self.query(*entries, terms=", 'data'", groups=groups)
        assert ":pw@" not in str(wanted)
        assert compare(self, {"applications": wanted, "abandon": abandon, "move": [], "directory": self.directory})

    def apply(self, entry, groups=lookup.GROUPS, abandon=(), release=False):
        (plan,) = self.query(entry, groups=groups)
        names = [each["name"] for each in plan["services"]]
        images = [{"application": "shop", "services": names, "name": "good", "reference": "good"}]
        options = application_deployment(plan, [{"shop": dict.fromkeys(names, [])}], images, [])
        context = Context(dependents.links(options["services"]), options["setup"], release)
        run = Deployment(Cluster(self), "shop", 60, False, pytest.fail, abandon=abandon)
        run.apply(application.planned("shop", options["services"], True), ["10.0.0.1", "10.0.0.2"], context)
        hostvars = {host: {"platform_address": f"ip-{host}"} for hosts in groups.values() for host in hosts}
        known = {"groups": groups, "hostvars": hostvars, "__application_proxy_plan": [plan]}
        proxy = Role("application_proxy", known, application_proxy_ollama_direct=True).value(
            "__application_proxy_listeners"
        )
        bouncer, store = Role("application_postgresql", known, directory=""), plan["stores"].get("postgresql")
        bouncer.variables["store"] = store
        text = bouncer.expression("{{ lookup('ansible.builtin.template', 'pgbouncer.ini.j2') }}") if store else ""
        lookup.write(self.directory, {"guard/applications.cfg": proxy, "application-postgresql/1/pgbouncer.ini": text})


@pytest.fixture
def platform(query, tmp_path, clock):
    return Platform(query, tmp_path / "etc", clock)


def refusal(platform, old, new):
    """Returns the error of the edit. Its option must let the edit pass, and the next run must not need that option."""
    platform.apply(*inventory(old))
    (entry, groups), writes, message = inventory(new), len(platform.writes), ""
    try:
        platform.check(entry, groups=groups)
    except PinError as error:
        return str(error)
    except ServiceError as error:
        message = str(error)
    assert len(platform.writes) == writes
    abandon = re.findall("abandon_data=([^']*)", message)[0].split(",") if message else []
    platform.check(entry, groups=groups, abandon=abandon)
    platform.apply(entry, groups, abandon)
    platform.check(entry, groups=groups)
    assert (data.label("shop") in platform.nodes[0]["Spec"]["Labels"]) == bool(message)
    return message


@pytest.mark.parametrize("seed", range(int(os.environ.get("SUTAZAI_TEST_EDITS", 4))))
def test_exactly_the_edits_that_leave_data_behind_are_refused(platform, seed, record_property):
    chance = random.Random(seed)
    old = {key: chance.choice([values[0], *values]) for key, values in CHOICES.items()}
    edits = {
        key: chance.choice([each for each in CHOICES[key] if each != old[key]])
        for key in chance.sample(list(CHOICES), 2)
    }
    record_property("loses", loses(old, old | edits))
    assert bool(refusal(platform, old, old | edits)) == loses(old, old | edits), (old, edits)


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ({}, {"postgres": CHOICES["postgres"][2]}, "shop/postgresql: to keep using it, set `stores: {db: postgresql}`"),
        ({"stores": "none"}, {}, "shop/volumes/rows: to keep using it, set `stores: {db: none}`"),
        ({}, {"volume": "media"}, "shop/volumes/uploads: to keep using it, keep the volume local"),
        ({"storage": "replicated"}, {}, "`replicate_volumes: true` and the group volumes"),
    ],
)
def test_the_error_names_the_data_and_the_setting(platform, old, new, expected):
    assert expected in refusal(platform, DEFAULT | old, DEFAULT | new)
    with pytest.raises((ServiceError, PinError)):  # the services' own module also protects the new data
        platform.apply(*inventory(DEFAULT | old))


def small(api):
    return lookup.shop(
        f"{{services: {{api: {{image: a, {api}}}, redis: {{image: redis}}}}, volumes: {{vv: {{}}, ww: {{}}}}}}"
    )


@pytest.mark.parametrize(
    ("old", "new", "name"),
    [
        ("volumes: [vv:/a, ww:/b]", "volumes: [ww:/a, vv:/b]", "volumes/vv"),
        ("environment: {REDIS_HOST: redis}", "environment: {REDIS_HOST: redis, REDIS_DB: 2}", "redis/0"),
        ("command: run redis://redis/1", "command: 'run redis://redis?db=2'", "redis/1"),
        (
            "volumes: [vv:/pg], environment: {PGDATA: /pg}",
            "volumes: [vv:/pg], environment: {PGDATA: /pg/18}",
            "volumes/vv",
        ),
    ],
)
def test_a_release_and_its_rollback_need_consent(platform, old, new, name):
    platform.apply(small(old))
    with pytest.raises(ServiceError, match=f"- shop/{name}:") as error:
        platform.apply(small(new), abandon=["shop/other"], release=True)
    platform.apply(small(new), abandon=re.findall(r"- (\S+):", str(error.value)), release=True)
    with pytest.raises(ServiceError, match="abandon_data=shop/"):
        platform.deployment().roll_back()


@pytest.mark.parametrize("mounts", ["vv:/a, ww:/b", "vv:/a, /etc/localtime:/a/time:ro", "vv:/a/", "vv:/a:ro"])
def test_other_mounts_do_not_count_as_a_loss(platform, mounts):
    platform.apply(small("volumes: [vv:/a]"))
    platform.check(small(f"volumes: [{mounts}]"))


def test_an_abandoned_replicated_directory_does_not_stop_later_runs(platform, tmp_path):
    (tmp_path / "shop/vv").mkdir(parents=True)
    volume = {"application": "shop", "name": "vv", "docker_name": "shop_vv", "storage": "local"}
    given = {"volumes": [volume], "root": tmp_path, "local": {}, "names": [], "abandon": []}
    with pytest.raises(MoveError, match="abandon_data=shop/volumes/vv"):
        stop(platform, given, False)
    assert stop(platform, given | {"abandon": ["shop/volumes/vv"]}, False) == []
    platform.apply(small("volumes: [vv:/a]"))
    assert stop(platform, given, False) == []


def test_a_renamed_application_needs_consent(platform):
    platform.apply(small("volumes: [vv:/a]"))
    renamed, absent = {**small("volumes: [vv:/a]"), "name": "store"}, {"name": "shop", "state": "absent"}
    for entries, message in (([renamed], "does not list it"), ([renamed, absent], "abandon_data=shop'")):
        with pytest.raises(ServiceError, match=message):
            platform.check(*entries)
    platform.check(renamed, absent, abandon=["shop"])
    platform.check(absent)


def test_the_playbook_asks_the_first_manager_with_a_swarm_also_outside_the_limit(platform, tmp_path):
    platform.apply(small("volumes: [vv:/a]"))
    play = yaml.safe_load((ROOT / "playbooks/parts/applications/check_data.yml").read_text())[1]
    options = {"socket": f"{tmp_path}/{{{{ item }}}}.sock", "directory": str(platform.directory)}
    play |= {"become": False, "module_defaults": {"sutazai.platform.application_data_info": options}}
    variables = {
        "ansible_connection": "local",
        "ansible_python_interpreter": sys.executable,
        "__preflight_inventory": {},
    }
    variables["applications"] = [small("volumes: [ww:/a]")]
    hosts = {"swarm_managers": "new a", "agents": "b", "application_redis": "host"}
    groups = {name: {"hosts": dict.fromkeys(each.split())} for name, each in hosts.items()}
    lookup.write(
        tmp_path,
        {
            "play.yml": yaml.dump([play, play]),
            "hosts.yml": yaml.dump({**groups, "all": {"vars": variables}}, sort_keys=False),
        },
    )
    run = ("ansible-playbook", f"-i{tmp_path}/hosts.yml", f"{tmp_path}/play.yml", "--limit=b,new", "--tags=base")
    assert run_ansible(*run).returncode == 0  # no Swarm yet
    with serving(platform, tmp_path / "a.sock"):
        refused, confirmed = run_ansible(*run), run_ansible(*run, "--check", "-eabandon_data=x,shop/volumes/vv")
    assert refused.returncode and "abandon_data=shop/volumes/vv" in refused.stdout, refused.stdout
    assert (confirmed.returncode, confirmed.stdout.count("TASK [Compare")) == (0, 1), confirmed.stdout

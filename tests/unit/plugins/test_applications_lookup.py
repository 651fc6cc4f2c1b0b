"""The plan of the applications, built with the real Docker Compose."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml
from ansible import constants
from ansible.errors import AnsibleError
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible_collections.sutazai.platform.plugins.module_utils.applications import compose, confidential
from ansible_collections.sutazai.platform.plugins.modules.swarm_service import ARGUMENTS
from ansible_collections.sutazai.platform.plugins.plugin_utils import application_inputs

SAMPLE = Path(__file__).resolve().parents[2] / "e2e/applications"
GROUPS = {name: ["host"] for name in ("agents", "application_redis", "postgresql", "rabbitmq", "ollama", "qdrant")}
needs_compose = pytest.mark.skipif(
    not compose.find_command(os.environ.get("PATH")), reason="Docker Compose 2 is not installed"
)


@pytest.fixture
def query(tmp_path):
    def run(*applications, terms="", **variables):
        variables = {
            "applications": list(applications),
            "groups": GROUPS,
            "ansible_inventory_sources": [str(tmp_path)],
            "platform_state_directory": str(tmp_path / "state"),
            "__pki_keys": {"unused": ["applications.key"]},
            **variables,
        }
        expression = f"{{{{ query('sutazai.platform.applications'{terms}) }}}}"
        return Templar(DataLoader(), variables).template(trust_as_template(expression))

    return run


def shop(text: str, **settings):
    return {"name": "shop", **yaml.safe_load(text), **settings}


def by_name(application):
    return {service["name"]: service for service in application["services"]}


def error(query, *applications, **variables) -> str:
    with pytest.raises(AnsibleError) as raised:
        query(*applications, **variables)
    return str(raised.value)


def write(directory: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(text)


def test_no_applications_need_neither_compose_nor_a_key(query, tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", "")
    assert query() == []
    assert not list(tmp_path.iterdir())
    assert "Docker Compose 2 or later is not installed" in error(query, shop("services: {api: {image: a}}"))


def test_an_absent_application_has_only_its_network(query, tmp_path):
    (found,) = query({"name": "shop", "state": "absent", "slot": 17}, terms=", 'stores'", ansible_check_mode=True)
    assert (found["network"]["gateway"], found["network"]["overlay_subnet"]) == ("172.28.68.1", "172.28.70.0/23")
    assert found["stores"] == {} and "services" not in found
    assert not (tmp_path / "state").exists()


def test_invalid_settings_and_collisions_are_reported_together(query):
    absent = [{"name": name, "state": "absent", "slot": 3} for name in ("one", "two", "one")]
    text = error(query, *absent, {"name": "Shop", "exlude": [], "variables": ["hidden"], "slot": True})
    for phrase in ("same slot, 3", "same name, one", "name is missing or not valid", "Use exclude", "Set slot to"):
        assert phrase in text
    assert "value of variables" in text and "hidden" not in text


@needs_compose
def test_the_sample_application_becomes_stores_a_job_and_services(query, tmp_path):
    shutil.copytree(SAMPLE, tmp_path / "files")
    entry = {"compose_file": "files/compose.yml", "variables": {"PYTHON_IMAGE": "python", "DB_PASSWORD": "a$b"}}
    first, second = query({"name": "shop", **entry}, {"name": "my-blog", **entry})
    database = first["stores"]["postgresql"]
    assert set(first["stores"]) == {"postgresql", "redis", "rabbitmq", "ollama"}
    assert (database["client_user"], database["client_password"], database["client_database"]) == (
        "acme",
        "a$b",
        "acme",
    )
    assert database["init_files"] == [str(tmp_path / "files/init.sql")]
    assert second["stores"]["postgresql"]["user"] == "app_my_blog"
    passwords = [
        store["password"] for each in (first, second) for store in each["stores"].values() if "password" in store
    ]
    assert len(set(passwords)) == 6

    api, migrate, planner = (by_name(first)[name] for name in ("api", "migrate", "planner"))
    assert (api["depends_on"], api["route"], migrate["swarm"]["mode"]) == (["migrate"], "/apps/shop/api/", "job")
    assert api["swarm"]["environment"]["PRICE_FORMAT"] == "$%.2f {{ as it is }}"
    assert api["swarm"]["networks"][0]["aliases"] == ["api", "shop-backend"]
    assert f"{first['network']['gateway']} postgres" in api["swarm"]["extra_hosts"]
    assert api["swarm"]["update"] == {"order": "start-first", "failure_action": "rollback", "delay_seconds": 11}
    assert api["swarm"]["rollback"] == {"order": "start-first", "delay_seconds": 11}
    assert "sutazai.singleton" not in api["swarm"]["labels"]
    assert (planner["swarm"]["update"]["order"], planner["swarm"]["labels"]["sutazai.singleton"]) == (
        "stop-first",
        "true",
    )
    assert planner["files"] == [{"source": str(tmp_path / "files/agent"), "target": "/app"}]
    assert planner["pinned_volumes"] == ["shop_scratch"]
    assert any("shop_scratch is a single point of failure" in warning for warning in first["warnings"])


@needs_compose
def test_mapped_keys_become_valid_options_of_swarm_service(query, tmp_path):
    write(tmp_path, {"token": "from a $$file", ".env": "KEY='from a $variable'"})
    write(tmp_path, {"compose.yml": "secrets: {a: {file: token}, b: {environment: KEY}}"})
    text = """
    volumes: {nfs: {name: blog_data, driver_opts: {type: nfs, o: addr=192.0.2.1, device: ":/x"}}}
    scaling: {api: {min_replicas: 2, max_replicas: 4, metrics: [{type: cpu, target: 50, scale_up_threshold: 70, scale_down_threshold: 30}]}}
    allow: {host_paths: [/proc], docker_socket: [api], privileged: [api]}
    ignore: {api: [pid, "volumes:/unwanted"]}
    stores: {models: ollama}
    services:
      api:
        {image: a, entrypoint: [], command: run it, restart: "no", pid: host, cpus: 0.5, mem_limit: 1g, shm_size: 1m,
         deploy: {resources: {reservations: {devices: [{capabilities: [gpu]}]}}},
         privileged: true, secrets: [a, {source: b, mode: 0400, uid: "7"}], ulimits: {memlock: -1},
         healthcheck: {test: "true", interval: 1m30s, timeout: 500ms}, environment: [UNSET], ports: ["127.0.0.1:80:80"],
         volumes: ["nfs:/data", "/proc/1:/host:ro", "/etc:/unwanted", "/var/run/docker.sock:/socket"], hostname: own, group_add: [4], sysctls: {a.b: 1}}
    """
    (found,) = query(shop(text, compose_file="compose.yml"))
    (api,) = found["services"]
    swarm = api["swarm"]
    assert ArgumentSpecValidator(ARGUMENTS).validate(swarm).error_messages == []
    assert (swarm["command"], swarm["args"], swarm["environment"]) == (["run", "it"], [], {})
    assert (swarm["replicas"], swarm["initial_replicas"], swarm["restart_policy"]["condition"]) == (-1, 2, "any")
    assert (swarm["limits"], swarm["generic_resources"]) == ({"cpus": 0.5, "memory_bytes": 2**30}, {"GPU": 1})
    assert (swarm["healthcheck"]["interval_seconds"], swarm["healthcheck"]["timeout_seconds"]) == (90, 0.5)
    assert [(each["content"], each["mode"], each["uid"]) for each in swarm["secrets"]] == [
        ("from a $$file", "0444", 0),
        ("from a $variable", "0400", 7),
    ]
    sources = {each.get("source") for each in swarm["mounts"]}
    assert sources == {"shop_nfs", "/proc/1", "/var/run/docker.sock", None}
    assert (api["pinned_volumes"], api["route"], found["stores"]["ollama"]["names"]) == ([], "", ["models"])


@needs_compose
def test_one_message_names_every_service_and_key(query, tmp_path, monkeypatch):
    monkeypatch.setenv("FROM_SHELL", "leaked")
    write(tmp_path, {"data/x": "1", "code/main.py": "1", "state/ca.key": "1"})
    (tmp_path / "link").symlink_to("/etc")
    text = """
    services:
      janitor: {image: a, privileged: true, pid: host, volumes: ["/run/docker.sock:/socket", "/proc:/proc2:ro"]}
      router: {image: a, cap_add: [NET_ADMIN], labels: {sutazai.service: ai-agent}, environment: {A: "${FROM_SHELL}"}}
      writer: {image: a, volumes: ["./data:/in", "./missing:/out"]}
      copier: {image: a, volumes: [".:/all:ro", "./link:/link:ro"], build: {context: ./code, network: host}}
      first: {image: a, depends_on: [second, nowhere]}
      second: {image: a, depends_on: [first], deploy: {update_config: {order: start-first}}}
      graph: {image: "neo4j:5"}
      vectors: {image: docker.io/qdrant/qdrant}
      pull: {image: ollama/ollama, entrypoint: sh}
      cache: {image: redis, command: redis-server /etc/redis.conf}
      queue: {image: redis}
    routes: {typo: true}
    """
    found = error(query, shop(text))
    keys = {
        "janitor": ["privileged", "pid", "volumes:/socket", "volumes:/proc2"],
        "router": ["cap_add", "labels"],
        "writer": ["volumes:/in", "volumes:/out"],
        "copier": ["volumes:/all", "volumes:/link", "build", "build.network"],
        "first": ["depends_on"],
        "second": ["deploy.update_config.order"],
        **{name: ["image"] for name in ("graph", "vectors", "pull", "queue")},
    }
    assert [(name, key) for name in keys for key in keys[name] if f"service {name}, key {key}\n" not in found] == []
    for phrase in (
        "no value: FROM_SHELL",
        "has a cycle",
        "group neo4j has no hosts",
        "routes names typo",
        "Redis command",
    ):
        assert phrase in found
    assert "`allow: {shared_stores: [qdrant]}`" in found and "`ignore: {janitor: [pid]}`" in found


@needs_compose
def test_source_is_not_mistaken_for_data_and_a_build_is_shared(query, tmp_path):
    write(tmp_path, {"data-pipeline/Dockerfile": "FROM a", "data/x": "1"})
    text = """
    services:
      api: {image: own, build: ./data-pipeline, volumes: ["./data-pipeline:/app", "./data:/data:ro"]}
      indexer: {image: own}
    """
    api, indexer = query(shop(text))[0]["services"]
    assert [each["target"] for each in api["files"]] == ["/app", "/data"]
    assert indexer["build"] == api["build"] and api["build"]["context"] == str(tmp_path / "data-pipeline")


@needs_compose
@pytest.mark.parametrize("files", [{".env": 'A="hidden'}, {".env": "A hidden!"}, {"compose.yml": "x-a: ${hidden"}])
def test_a_syntax_error_shows_no_value(query, tmp_path, files):
    write(tmp_path, {"compose.yml": "services: {api: {image: a}}", **files})
    text = error(query, {"name": "shop", "compose_file": "compose.yml"})
    assert "Docker Compose rejects" in text and "hidden" not in text


API = "services: {api: {image: a}}\n"
ALIASES = "x-0: &a0 [x]\n" + "".join(f"x-{n + 1}: &a{n + 1} [{f'*a{n}, ' * 9}]\n" for n in range(8))
OVERSIZED = {
    "nesting": f"x-a: {'[' * 2000}{']' * 2000}",
    "nesting by alias": f"x-a: &a {'[' * 30}{']' * 30}\nx-b: {'[' * 30}*a{']' * 30}",
    "endless": "x-a: &a [*a]",
    "aliases": ALIASES,
    "text by alias": f"x-a: &a {'a' * 2**20}\nx-b: [*a, *a, *a, *a]",
    "size": "#" * (4 * 2**20 + 1),
}


@needs_compose
@pytest.mark.parametrize(
    ("text", "big"),
    [
        *(pytest.param("include: [sub/big]", text, id=name) for name, text in OVERSIZED.items()),
        ("x-a: &a {extends: {file: '${DIR:-sub}/big', service: a}}\nservices: {api: {<<: *a}}", ALIASES),
        pytest.param("services: {api: {env_file: [{path: sub/big}]}}", OVERSIZED["size"], id="env_file"),
        pytest.param("include: [{path: [sub/big]}]", yaml.dump({"services": dict.fromkeys(range(501))}), id="services"),
        pytest.param(
            "include: [{path: api.yml, env_file: sub/big}]",
            "A0=x\n" + "".join(f"A{n + 1}=$A{n}$A{n}\n" for n in range(40)),
            id="variables",
        ),
    ],
)
def test_a_file_above_a_limit_is_named(query, tmp_path, text, big):
    write(tmp_path, {"compose.yml": text, "api.yml": API, "sub/big": big})
    found = error(query, {"name": "shop", "compose_file": "compose.yml"})
    assert str(tmp_path / "sub/big") in found and "#limits" in found


@needs_compose
@pytest.mark.parametrize(
    ("name", "text", "ignored", "tracked", "named"),
    [
        (".env", "export SECRET_KEY_BASE='hidden-value'", True, True, "SECRET_KEY_BASE"),
        (".env", "DB_PASSWORD=hidden", True, False, ""),
        (".env", "DB_PASSWORD=hidden\nSECRET_ID=hidden\nPASS=1234", False, False, "DB_PASSWORD, SECRET_ID, PASS"),
        ("api.env", "A=postgres://shop:hidden@db/shop\nB=jdbc:mysql://db?password=hidden", False, False, "A, B"),
        ("api.env", "SENTRY_DSN=https://hidden@example.com/1\nKEY_2=hidden-2", False, False, "SENTRY_DSN, KEY_2"),
        ("api.env", "PORT=80\nTOKEN=\nPASSWORD=${PWD}\nURL=redis://:${PWD}@cache\nDSN=mysql://a@db", False, True, ""),
        (".env", "MAX_TOKENS=4096\nAUTH_TOKEN_HEADER=Authorization\nCACHE_KEY_PREFIX=shopcache", False, True, ""),
        (".env", f"TLS_KEY=/run/a.pem\nSECRET_NAME=shop-2024\nROUTING_KEY=orders\nSHA={'a1' * 20}", False, True, ""),
        ("token", "hidden", False, False, "secrets"),
    ],
)
def test_secrets_that_reach_git_cause_a_warning(query, tmp_path, name, text, ignored, tracked, named):
    compose_file = "services: {api: {image: a, env_file: api.env, secrets: [a]}}\nsecrets: {a: {file: token}}"
    write(tmp_path, {"compose.yml": compose_file, "api.env": "", "token": "", name: text, ".gitignore": name * ignored})
    for arguments in (["init"], ["add", "--force", name if tracked else "compose.yml"]):
        subprocess.run(["git", *arguments], cwd=tmp_path, check=True)
    warnings = query({"name": "shop", "compose_file": "compose.yml", "secrets": {"a": "b"}})[0]["warnings"]
    assert re.findall(r"(\S+) has (.+?) in plain", " ".join(warnings)) == [(str(tmp_path / name), named)] * bool(named)
    assert "hidden" not in str(warnings)


@needs_compose
def test_only_allowed_host_paths_are_reached(query, tmp_path):
    devices = {"parent": "/srv/a/link/../b", "socket": "//run", "outside": "/etc", "good-bind": "/srv/a/b"}
    sources = {**{name: name for name in devices}, "proc": "/proc/1/root/etc", "expanded": '/srv/a/{{".."}}'}
    services = {name: {"image": "a", "volumes": [f"{source}:/data"]} for name, source in sources.items()}
    write(tmp_path, {"code/main.py": "", "state/ca.key": "key"})
    services["dockerfile"] = {"build": {"context": "code", "dockerfile": "../state/ca.key"}}
    volumes = {name: {"driver_opts": {"o": "bind,ro", "device": each}} for name, each in devices.items()}
    allow = {"host_paths": ["/srv/a", "/proc", "//run"]}
    found = error(query, {"name": "shop", "services": services, "volumes": volumes, "allow": allow})
    assert set(re.findall(r"service (\S+), key", found)) == {name for name in services if "good" not in name}


@needs_compose
def test_models_secrets_and_the_platform_are_mapped(query, tmp_path):
    compose_file = """
    services:
      api:
        image: a
        platform: linux/amd64
        environment: {OPTIONAL: "${UNSET}"}
        models: {my-llm: {}, embedder: {endpoint_var: BASE_URL, model_var: EMBEDDER}}
        secrets: [token]
        volumes: ["/etc/localtime:/etc/localtime:ro"]
    models: {my-llm: {model: ai/qwen3}, embedder: {model: ai/minilm}}
    secrets: {token: {file: missing}}
    """
    write(tmp_path, {"compose.yml": compose_file})
    entry = {"name": "shop", "compose_file": "compose.yml"}
    text = error(query, {**entry, "secrets": {"tokn": "x"}})
    for phrase in ('`models: {my-llm: "..."}`', '`secrets: {token: "..."}`', "no value: UNSET", "secrets names tokn"):
        assert phrase in text

    settings = {"models": {"my-llm": "big", "embedder": "small"}, "secrets": {"token": "a$b"}}
    (found,) = query({**entry, **settings, "unset_variables": "empty"})
    swarm, url = found["services"][0]["swarm"], "http://model-runner.docker.internal:11434/v1/"
    variables = {"MY_LLM_URL": url, "MY_LLM_MODEL": "big", "BASE_URL": url, "EMBEDDER": "small", "OPTIONAL": ""}
    assert swarm["environment"] == variables
    assert swarm["extra_hosts"] == [f"{found['network']['gateway']} model-runner.docker.internal"]
    assert list(found["stores"]) == ["ollama"] and swarm["secrets"][0]["content"] == "a$b"
    assert "node.platform.arch == x86_64" in swarm["constraints"]
    assert [(each["source"], each["read_only"]) for each in swarm["mounts"]] == [("/etc/localtime", True)]


@needs_compose
def test_variables_that_compose_needs_cannot_stay_empty(query):
    text = 'services: {api: {image: a, ports: ["${PORT}:${PORT}"], environment: {A: "${OPTIONAL}"}}}'
    assert "have no value: PORT." in error(query, shop(text, unset_variables="empty"))


@needs_compose
def test_a_service_that_may_run_once_needs_a_mode(query):
    text = """
    services:
      loader: {image: a, restart: on-failure}
      db-migrate: {image: a}
      buckets: {image: minio/mc}
      worker: {image: a}
      importer: {image: a, restart: always}
      api: {image: a, restart: "no", ports: [80]}
      seed: {image: a, deploy: {mode: replicated-job}}
      twice: {image: a, scale: 2, deploy: {mode: replicated-job}}
      consumer: {image: a, restart: on-failure, deploy: {mode: replicated}}
    """
    rejected = re.findall(r"service (\S+), key", error(query, shop(text)))
    assert set(rejected) == {"loader", "db-migrate", "buckets", "twice"}


@needs_compose
def test_stores_skip_other_init_files_and_reject_addresses_that_they_lack(query, tmp_path):
    write(tmp_path, dict.fromkeys(("init/1.sql", "init/README.md", "init/.2.sql", "init/old.sql/3.sql"), "SELECT 1;"))
    text = """
    services:
      db: {image: postgres, environment: {POSTGRES_USER: acme, POSTGRES_PASSWORD: hidden}, volumes: ["./init:/docker-entrypoint-initdb.d"]}
      cache: {image: redis, environment: {P: hidden}, command: [sh, -c, 'exec redis-server --requirepass "$$P"']}
      queue: {image: rabbitmq, container_name: broker}
      api:
        image: a
        environment:
          GOOD: postgresql+asyncpg://acme:hidden@db/acme?sslmode=disable,redis://:hidden@cache/1,amqp://broker/%2F
          PRISMA: postgres://db/acme?schema=public
          ELSEWHERE: postgres://other:hidden@example.com:1/other
          USER: postgres://other:hidden@db/acme
          DATABASE: jdbc:postgresql://db:5432/other
          TLS: postgres://db/acme?sslmode=require
          PASSWORD: redis://:other@cache
          VHOST: amqp://guest:guest@broker/other
          PORT: broker:15672
    """
    found = error(query, shop(text))
    assert set(re.findall(r"(\w+) needs ", found)) == {"USER", "DATABASE", "TLS", "PASSWORD", "VHOST", "PORT"}
    assert "hidden" not in found

    (confirmed,) = query(shop(text, stores={"db": "postgresql", "cache": "redis", "queue": "rabbitmq"}))
    assert confirmed["stores"]["redis"]["arguments"] == ["redis-server", "--requirepass", "hidden"]
    assert confirmed["stores"]["postgresql"]["init_files"] == [str(tmp_path / "init/1.sql")]
    assert sum("(PRISMA), which PgBouncer" in warning for warning in confirmed["warnings"]) == 1
    assert sum("may not reach" in warning for warning in confirmed["warnings"]) == 6

    (tmp_path / "init/4.sql").symlink_to("/etc/passwd")
    assert "controller_paths" in error(query, shop(text, stores={"db": "postgresql"}))


@needs_compose
def test_compose_runs_once_and_diagnostics_know_the_secrets(query, tmp_path, monkeypatch):
    write(tmp_path, {".env": "LICENCE=from-the-env-file", "salt": "from-a-secret"})
    compose_file = """
    services: {api: {image: a, secrets: [salt], environment: [LICENCE, "URL=http://backend:8080", HOME=/srv/application]}}
    secrets: {salt: {file: salt}}
    """
    write(tmp_path, {"compose.yml": compose_file})
    entry = {"name": "shop", "compose_file": "compose.yml", "variables": {"PEPPER": "/From+the+inventory"}}
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    variables = {"groups": GROUPS, "ansible_inventory_sources": [str(tmp_path)]}
    checked, problems = application_inputs.planned([entry], variables, tmp_path / "state", None)
    (tmp_path / "compose.yml").unlink()
    assert (query(entry), problems) == (checked, [])
    hidden = confidential.in_plan(application_inputs.planned_so_far())
    assert hidden == {"from-the-env-file", "from-a-secret", "/From+the+inventory"}


@needs_compose
def test_with_central_logs_every_service_logs_to_the_journal(query):
    services = {
        "plain": {"image": "a", "restart": "always"},
        "rotated": {
            "image": "a",
            "restart": "always",
            "logging": {"driver": "json-file", "options": {"max-size": "1m"}},
        },
        "tagged": {"image": "a", "restart": "always", "logging": {"driver": "journald", "options": {"tag": "x"}}},
    }

    def drivers(**variables):
        (application,) = query({"name": "shop", "services": services}, **variables)
        return {
            name: (each["swarm"].get("log_driver"), each["swarm"].get("log_options"))
            for name, each in by_name(application).items()
        }

    assert drivers()["plain"] == (None, None)
    assert drivers()["rotated"] == ("json-file", {"max-size": "1m"})
    assert drivers(groups={**GROUPS, "logs": ["host"]}) == {
        "plain": ("journald", {}),
        "rotated": ("journald", {}),
        "tagged": ("journald", {"tag": "x"}),
    }


def test_a_path_beside_the_inventory_is_found_through_a_link_to_the_inventory(tmp_path):
    (tmp_path / "production" / "inventory").mkdir(parents=True)
    (tmp_path / "production" / "compose.yml").touch()
    (tmp_path / "current").symlink_to("production/inventory")
    directory = application_inputs.inventory_directory({"ansible_inventory_sources": [str(tmp_path / "current")]})
    assert compose.absolute(directory, "compose.yml") == [tmp_path / "production" / "compose.yml"]


def test_a_missing_key_is_not_created_without_the_key_check(query, tmp_path):
    with pytest.raises(AnsibleError, match="is missing, and hosts may use that key"):
        query({"name": "shop"}, __pki_keys={})
    assert not (tmp_path / "state").exists()

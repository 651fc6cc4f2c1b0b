"""The plan keeps a Compose file's meaning, or warns about the difference."""

from __future__ import annotations

from tests.unit.plugins.test_applications_lookup import by_name, needs_compose, write
from tests.unit.plugins.test_applications_volumes import build

pytestmark = needs_compose


def test_a_service_resolves_its_own_name_unless_that_would_hide_its_peers(tmp_path):
    text = """
    services:
      single: {image: a, container_name: alias, hostname: own, healthcheck: {test: ./check}}
      pair: {image: a, scale: 2, healthcheck: {test: "curl http://pair:80/"}}
      peers: {image: a, scale: 2, healthcheck: {test: "curl localhost/peers"}}
      broker: {image: a, environment: {ADVERTISED_LISTENERS: "A://broker:9092"}, healthcheck: {test: ./check}}
      binder: {image: a, command: serve --host binder}
      plain: {image: a, environment: {PLAIN_HOST: plain}, pull_policy: always, depends_on: {pair: {condition: service_started, restart: true}}}
    """
    found, problems = build(tmp_path, text)
    services = by_name(found)
    assert problems == []
    assert [entry for each in found["services"] for entry in each["swarm"]["extra_hosts"]] == [
        f"0.0.0.0 {name}" for name in ("broker", "pair", "alias", "single")
    ]
    assert [warning.split()[1] for warning in found["warnings"]] == ["binder", "broker", "pair"]
    assert services["binder"]["endpoint_mode"] == "dnsrr"
    assert [services["plain"][key] for key in ("endpoint_mode", "pull_policy", "restart_with")] == [
        "",
        "always",
        ["pair"],
    ]


def test_each_change_of_meaning_gets_one_warning(tmp_path):
    text = """
    services:
      right: {image: a, ports: ["8080:80"], expose: [81], healthcheck: {test: "curl localhost:81"}}
      wrong: {image: a, ports: ["8080:80", 81], healthcheck: {test: "connect(('localhost', 8080))"}}
      twice: {image: a, container_name: first, command: pip install x, depends_on: [gone], volumes: [work:/work]}
      gone: {image: a, volumes: [work:/work]}
    volumes: {work: {name: fixed}}
    networks: {default: {external: true, name: shared}}
    """
    second = "services: {twice: {container_name: second, ports: !reset []}, right: {container_name: only}}"
    write(tmp_path, {"files/compose.override.yml": "{}", "files/second.yml": second})
    files = ["files/compose.yml", "files/second.yml"]
    found, problems = build(tmp_path, text, compose_file=files, exclude=["gone"], replicate_volumes=True)
    phrases = (
        *("also reads compose.override.yml", "second.yml repeats twice with", "external network", "no files of gone"),
        *("fixed name", "gone, which is excluded", "installs packages", "several ports"),
        "Service wrong has a health check on port 8080",
    )
    assert problems == []
    assert [phrase for phrase, text in zip(phrases, found["warnings"], strict=True) if phrase not in text] == []


def test_a_data_store_on_loopback_gets_a_warning(tmp_path):
    text = 'services: {api: {image: a, environment: {CACHE: "redis://:secret@localhost", OWN: "http://localhost"}}}'
    found, problems = build(tmp_path, text)
    (warning,) = found["warnings"]
    assert problems == [] and "data store at localhost (CACHE)" in warning and "secret" not in warning


def test_a_program_with_a_database_server_gets_no_warning_about_sqlite(tmp_path):
    text = """
    services:
      plain: {image: gitea/gitea, volumes: [one:/data]}
      configured: {image: gitea/gitea, volumes: [two:/data], environment: {GITEA__database__DB_TYPE: postgres}}
      vectors: {image: open-webui, volumes: [two:/data], environment: {DATABASE_URL: "postgresql://db/a"}}
    volumes: {one: {}, two: {}}
    """
    found, _problems = build(tmp_path, text, replicate_volumes=True)
    (warning,) = [each for each in found["warnings"] if "SQLite" in each]
    assert [name for name in ("plain", "configured", "vectors") if name in warning] == ["plain", "vectors"]

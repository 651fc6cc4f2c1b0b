"""What operators type: an inventory that preflight accepts works, and what can't work is refused with file, value and remedy.

Each table is one inventory that Ansible reads from files. Values are written as people write them, so the files are text here.
"""

from __future__ import annotations

import string

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret, VaultSecretsContext
from ansible.template import Templar, trust_as_template
from ansible_collections.sutazai.platform.plugins.action.preflight_inventory import Collector
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.passwords import unreadable

from lab.variables import new_secrets
from tests.unit.plugins.module_utils.preflight.test_preflight_messages import (
    ROOT,
    SECRET_NAMES,
    examine,
    roles,
    sound,
    swarm,
)
from tests.unit.roles.rendering import Role

INI = """
[consul_servers]
consul-[1:3]

[rabbitmq]
rabbit_1 platform_address=10.20.0.21
rabbit_2 platform_address=10.20.0.22
rabbit_3 platform_address=10.20.0.23 # the third

[redis]
redis-[01:06]

[postgresql]
pg-a platform_address=10.20.0.41
pg-b platform_address=10.20.0.42
pg-c platform_address=10.20.0.43

[consul_servers:vars]
platform_address="{{ '10.20.0.1' ~ inventory_hostname[-1:] }}"

[redis:vars]
platform_address="{{ '10.20.0.3' ~ inventory_hostname[-1:] }}"
redis_port="6380"
redis_appendfsync=no
redis_appendonly=no
redis_role_port=6390

[postgresql:vars]
patroni_synchronous_mode=on
patroni_failsafe_mode=false
patroni_watchdog_mode=off
patroni_ttl_seconds="30"
patroni_postgresql_port=5433
pgbouncer_postgresql_port="5433"
pgbackrest_postgresql_port=5433
patroni_rest_port=8009
pgbouncer_patroni_port=8009
patroni_data_directory=/srv/postgresql/data
patroni_locale=de_DE.UTF-8
patroni_users=[{"name": "Müller-App.Web", "password": "9c1b2c3d4e5f60718293a4b5c6d7"}]

[all:vars]
preflight_required_groups=consul_servers, rabbitmq, redis, postgresql
preflight_disk_required_mb="4096"
platform_failover_tests_allowed=false
"""


def test_an_ini_inventory_that_works(tmp_path):
    """Names with dashes, underscores and ranges; other ports, users, directories and locales; text that its role converts."""
    files = sound()
    files.groups = {}
    files.extra["hosts.ini"] = INI
    files.write(tmp_path)
    (tmp_path / "hosts.yml").unlink()
    assert examine(tmp_path) == ([], [])


#: The same in YAML, where values keep their types and text needs no quotes.
YAML = """
all:
  children:
    consul_servers:
      hosts:
        consul-[1:3]: {platform_address: "{{ '10.20.0.1' ~ inventory_hostname[-1:] }}"}
    rabbitmq:
      hosts: {rabbit_1: {platform_address: 10.20.0.21}, rabbit_2: {platform_address: '10.20.0.22'}, rabbit_3: {platform_address: "10.20.0.23"}}
    redis:
      hosts:
        redis-[01:06].example.com: {platform_address: "{{ '10.20.0.3' ~ inventory_hostname_short[-1:] }}"}
      vars:
        redis_port: "6380"
        redis_appendfsync: 'no'
        redis_appendonly: no
        redis_tls_client_certificates: "off"
        redis_users:  # the role's default, copied, and another
          - {name: application, password: "{{ redis_application_password }}", keys: ["*"], commands: "{{ redis_user_commands }}"}
          - {name: shop, password: 4d5e6f708192a3b4c5d6e7f80912, keys: ["shop:*"]}
    postgresql:
      hosts:
        pg-[a:c].example.com:
          platform_address: "{{ {'a': '10.20.0.41', 'b': '10.20.0.42', 'c': '10.20.0.43'}[inventory_hostname_short[-1:]] }}"
      vars:
        patroni_synchronous_mode: "on"
        patroni_watchdog_mode: off
        patroni_locale: de_DE.UTF-8
        patroni_users: [{name: Müller-App.Web, password: 9c1b2c3d4e5f60718293a4b5c6d7}]
    backup:
      hosts: {backup-1: {platform_address: 10.20.0.51, platform_failure_domain: a}, backup-2: {platform_address: 10.20.0.52}}
  vars:
    platform_postgresql_port: "5433"
    platform_patroni_port: 8009
    platform_postgresql_superuser: dba
    platform_postgresql_data_directory: /srv/disk/postgresql
    platform_postgresql_scope: orders
    ansible_user: deploy
"""


@pytest.mark.parametrize("pipelining", [True, False])
def test_a_yaml_inventory_that_works(tmp_path, monkeypatch, pipelining):
    """Also ranges with a domain, another superuser, and a login user who isn't root, for whom Ansible has a setting outside of the inventory."""
    monkeypatch.setenv("ANSIBLE_PIPELINING", str(pipelining))
    files = sound()
    files.groups = {}
    files.write(tmp_path)
    (tmp_path / "hosts.yml").write_text(YAML, encoding="utf-8")
    problems, warnings = examine(tmp_path)
    assert problems == []
    assert [(warning.what.split(". ")[0], warning.hosts) for warning in warnings] == (
        []
        if pipelining
        else [
            (
                "Ansible logs in as deploy with pipelining disabled",
                ("pg-a.example.com", "pg-b.example.com", "pg-c.example.com", "backup-1", "backup-2"),
            )
        ]
    )
    with (tmp_path / "group_vars/all/main.yml").open("a") as file:
        file.write("ansible_pipelining: true\n")
    assert examine(tmp_path) == ([], [])


def test_the_role_makes_the_places_that_preflight_takes():
    """A directory below one of root's, and a locale: Debian has neither."""
    variables = yaml.safe_load(YAML)["all"]["vars"] | {"patroni_locale": "de_DE.UTF-8"}
    hosts = {"inventory_hostname": "pg-a", "groups": {"postgresql": ["pg-a"]}, "platform_name": "test"}
    patroni = Role("patroni", {**hosts, **variables}, __patroni_packages=["patroni"])
    tasks = patroni.loader.load_from_file(str(patroni.directory / "tasks/install.yml"), trusted_as_template=True)
    given = [value for task in tasks for value in task.values() if isinstance(value, dict)]
    (packages,) = [
        patroni.expression(value["name"])
        for value in given
        if isinstance(value.get("name"), str) and "{" in value["name"]
    ]
    assert "locales" in packages
    (directory,) = [patroni.expression(value["files"])[0] for value in given if isinstance(value.get("files"), str)]
    assert (directory["path"], directory["owner"], directory["mode"]) == ("/srv/disk/postgresql", "postgres", "0700")


@pytest.mark.parametrize(
    ("inventory", "play", "found"),
    [
        ({"ansible_user": "deploy"}, {}, ("deploy", False)),
        ({"ansible_user": "{{ admin }}", "admin": "deploy", "ansible_ssh_pipelining": "yes"}, {}, ("deploy", True)),
        ({"ansible_user": "deploy"}, {"ansible_pipelining": True}, ("deploy", True)),  # as the playbook site has it
        ({"ansible_user": "deploy", "ansible_connection": "local"}, {}, ("", True)),
        ({"ansible_user": "{{ nobody }}"}, {}, ("", True)),  # said where it is used
        ({}, {}, ("", False)),
    ],
)
def test_whom_ansible_logs_in_as(monkeypatch, inventory, play, found):
    monkeypatch.setenv("ANSIBLE_PIPELINING", "false")
    inventory = {name: trust_as_template(value) for name, value in inventory.items()}
    loader = DataLoader()
    collector = Collector(Templar(loader), loader, {"hostvars": {}, **play}, roles())
    assert collector.login(inventory, Templar(loader, inventory)) == found


def test_the_whole_platform_is_installed_with_pipelining():
    plays = yaml.safe_load((ROOT / "playbooks/site.yml").read_text(encoding="utf-8"))
    assert [play["name"] for play in plays if play.get("vars", {}).get("ansible_pipelining") is not True] == []


#: How the hosts are listed -> what is said of them.
NAMES = {
    "{}": [],
    "{}.example.com": [],
    "{}.europe-west3-a.c.company-production-12345.internal": [],  # 63 characters
    "{}.europe-west3-a.c.example-company-production-123456.internal": [
        "in the group postgresql with a name longer than 63"
    ],
    "UPPER-{}.example.com": ["with an invalid Consul node name"],
    "10.20.0.{}": ["named by IP address"],
    "host.{}.example.com": ["The host name host is used twice"],
}


@pytest.mark.parametrize("pattern", NAMES)
def test_how_hosts_may_be_called(tmp_path, pattern):
    files = sound()
    for group, hosts in files.groups.items():
        files.groups[group] = {
            pattern.format(values["platform_address"].split(".")[-1] if pattern[0] == "1" else name): values
            for name, values in hosts.items()
        }
    files.write(tmp_path)
    problems, warnings = examine(tmp_path)
    assert warnings == []
    assert len(problems) == len(NAMES[pattern]), problems
    assert all(says in problem.what for says, problem in zip(NAMES[pattern], problems, strict=True))


def test_numbers_that_begin_with_0(tmp_path):
    """To YAML they are octal: another port than the one that is seen."""
    files = sound()
    files.write(tmp_path)
    (tmp_path / "group_vars/redis.yml").write_text("redis_port: 06377\n")
    problems, warnings = examine(tmp_path)
    assert problems == []
    assert [(one.what.split(":")[0], one.remedy) for one in warnings] == [
        (
            "redis_port is written as 06377, which YAML reads as 3327",
            "Write 6377, or 3327 if you meant the octal value.",
        )
    ]


def test_passwords_of_every_printable_character(tmp_path):
    files = sound()
    printable = "".join(sorted(set(string.printable) - set(string.whitespace)))
    for number, name in enumerate(SECRET_NAMES):
        files.variables[name] = f"{number} {printable}"
    files.write(tmp_path)
    assert examine(tmp_path) == ([], [])


def test_the_odd_passwords_that_the_lab_can_be_run_with(tmp_path):
    """tests/e2e/odd_passwords.yml has the passwords of all servers that the lab can run, but no tokens or keys."""
    given = yaml.safe_load((ROOT / "tests/e2e/odd_passwords.yml").read_text(encoding="utf-8"))
    assert set(new_secrets()) - set(given) == {
        *("platform_consul_management_token", "consul_gossip_key", "platform_identity_keys"),
        "platform_applications_key",
        *("gateway_api_key", "prometheus_probe_key", "grafana_admin_password", "qdrant_password"),
    }
    assert all(set(value) >= set("'\"%#$\\ ") for value in given.values())
    assert [name for name, value in given.items() if unreadable(name, value)] == []
    # Umlauts wherever preflight would take one.
    assert [name for name, value in given.items() if value.isascii() and not unreadable(name, f"{value}ü")] == []
    files = sound()
    files.variables.update({name: given[name] for name in SECRET_NAMES})
    files.write(tmp_path)
    assert examine(tmp_path) == ([], [])


def test_secrets_that_were_encrypted_one_by_one(tmp_path, monkeypatch):
    """`ansible-vault encrypt_string`: they are checked as all others are, in tables too."""
    secret = VaultSecret(b"of the test")
    monkeypatch.setattr(VaultSecretsContext, "_current", VaultSecretsContext([("default", secret)]))

    def encrypted(text: str, indent: str) -> str:
        lines = VaultLib([("default", secret)]).encrypt(text, secret).decode().splitlines()
        return "!vault |\n" + "\n".join(indent + line for line in lines)

    files = sound()
    for name in ("pki_ca_passphrase", "redis_admin_password", "redis_replication_password"):
        files.variables.pop(name)
    files.write(tmp_path)
    (tmp_path / "group_vars/all/vault.yml").write_text(
        f"pki_ca_passphrase: {encrypted('change-me', '  ')}\n"
        f"redis_admin_password: {encrypted('1a1b2c3d4e5f60718293a4b5c6d7e8f9' + chr(10), '  ')}\n"
        f"redis_replication_password: {encrypted('2a1b2c3d4e5f60718293a4b5c6d7e8f9', '  ')}\n"
        f"redis_users:\n  - name: shop\n    password: {encrypted('short', '      ')}\n"
    )
    problems, _warnings = examine(tmp_path)
    assert sorted(problem.what for problem in problems) == [
        "The secret pki_ca_passphrase is an example value.",
        "The secret redis_admin_password contains a line break or another control character.",
        "The secret redis_users[shop].password is shorter than 16 characters.",
    ]


#: A line in group_vars -> what is said of it, and what to write.
REFUSED = {
    "patroni_synchronous_mode: on": ("is the boolean true", 'Quote the value: "on".'),
    "redis_appendfsync: no": ("is the boolean false", 'Quote the value: "no".'),
    "redis_tls_client_certificates: off": ("is the boolean false", 'Quote the value: "off".'),
    'docker_open_files: "65536"': ("is the string '65536'", "Write 65536 without quotes."),
    'agent_autoscaled: "no"': ("is the string 'no'", "Write false without quotes."),
    "rabbitmq_prometheus_port: 70000": ("is 70000, which is not a valid port", "Set a port from 1 to 65535."),
    "flower_port: -1": ("is -1, which is not a valid port", "Set a port from 1 to 65535."),
    "pgbouncer_patroni_port: 8010": ("uses 8010 as the Patroni port", "Set platform_patroni_port in group_vars/all"),
    "platform_datacenter: Main": ("is 'Main'", "Set it to main."),
    "rabbitmq_erlang_cookie: Grüße-8f3kQz71LmX0": ("non-ASCII characters, which Erlang rejects", "Ansible Vault"),
    'redis_admin_password: "1a1b2c3d4e5f60718293a4b5c6d7e8f9 "': ("starts or ends with whitespace", "printf"),
    "patroni_rest_password: Grüße-9f3kQz71LmX0": ("authentication between Patroni members would fail", "Ansible Vault"),
    "flower_password: Grüße-7f3kQz71LmX0": ("every login to Flower would fail", "Ansible Vault"),
    "redis_replication_password: |\n  2a1b2c3d4e5f60718293a4b5c6d7e8f9": ("contains a line break", "`|-`"),
    "celery_time_limit_seconds: 3600": (
        "rabbitmq_consumer_timeout_seconds is 1800, so RabbitMQ would redeliver",
        "to 3675 or more",
    ),
    "preflight_disk_required_mb: 2 GB": ("must be a number", "docs/start/install.md"),
}


@pytest.fixture(scope="module")
def refused(tmp_path_factory):
    directory = tmp_path_factory.mktemp("inventory")
    files = sound()
    swarm()(files)
    files.groups["flower"] = {"agent-1": None}
    names = {line.split(":")[0] for line in REFUSED}
    files.variables = {name: value for name, value in files.variables.items() if name not in names}
    files.variables |= {"flower_rabbitmq_user": "application"}
    files.variables["rabbitmq_consumer_timeout_seconds"] = 1800
    files.variables["flower_rabbitmq_password"] = "{{ rabbitmq_application_password }}"
    files.write(directory)
    (directory / "group_vars/all/typed.yml").write_text("\n".join(REFUSED) + "\n", encoding="utf-8")
    return examine(directory)[0]


@pytest.mark.parametrize("line", REFUSED)
def test_what_cannot_work_is_refused_with_file_value_and_remedy(refused, line):
    name = line.split(":")[0]
    says, remedy = REFUSED[line]
    (problem,) = [each for each in refused if f"{name} (group_vars/all/typed.yml:" in each.where and says in each.what]
    assert remedy in problem.remedy


def test_nothing_else_is_refused(refused):
    assert len(refused) == len(REFUSED), [problem.what for problem in refused]


def test_an_inventory_as_powershell_saves_it(tmp_path):
    """Ansible makes hosts of it whose names no file may have."""
    (tmp_path / "hosts.yml").write_text("all:\n  children:\n    redis:\n      hosts:\n        redis-1:\n", "utf-16")
    (problem,) = examine(tmp_path)[0]
    assert "can't read the inventory file hosts.yml" in problem.what and "UTF-16" in problem.what

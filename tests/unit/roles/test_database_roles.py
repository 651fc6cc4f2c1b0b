"""What the roles patroni, pgbouncer and pgbackrest write, rendered as Ansible does it from their defaults and an inventory's variables."""

from __future__ import annotations

import configparser
from typing import Any

import pytest
import yaml
from ansible_collections.sutazai.platform.plugins.module_utils.common.unit_files import process_settings

from tests.unit.roles.rendering import ROLES, Role
from tests.unit.roles.role_checks import errors

HOSTS = ["postgresql-1", "postgresql-2"]
INVENTORY = {
    "inventory_hostname": "postgresql-1",
    "groups": {"postgresql": HOSTS, "backup": ["backup-1"]},
    "hostvars": {name: {"platform_address": f"10.20.0.{number}"} for number, name in enumerate(HOSTS, 41)},
    "platform_name": "test",
    "platform_domain": "example.com",
    "platform_address": "10.20.0.41",
    "platform_subnet": "10.20.0.0/24",
    "patroni_application_password": "application-password",
    "patroni_superuser_password": "superuser-password",
    "patroni_replication_password": "replication-password",
    "patroni_rewind_password": "rewind-password",
    "patroni_rest_password": "rest-password",
    "pgbouncer_auth_password": "pgbouncer-password",
    "pgbackrest_cipher_passphrase": "passphrase",
    "__patroni_host": {"memory_bytes": 2**32},
    "__patroni_postgresql_version": "17",
    "__patroni_version": "4.0",
    "__pgbouncer_version": "1.24",
    "__pgbackrest_postgresql_version": "17",
    "__pgbackrest_standby": "prefer",
}


def role(name: str, **variables: object) -> Role:
    return Role(name, {**INVENTORY, **variables})


def template(name: str, file: str, **variables: object) -> str:
    return role(name, **variables).expression(f"{{{{ lookup('ansible.builtin.template', '{file}') }}}}")


def settings(name: str, file: str, **variables: object) -> configparser.ConfigParser:
    parser = configparser.ConfigParser(strict=False, interpolation=None, allow_no_value=True, delimiters=["="])
    parser.optionxform = str
    parser.read_string(template(name, file, **variables))
    return parser


def patroni(**variables: object) -> dict[str, Any]:
    return yaml.safe_load(template("patroni", "config.yml.j2", **variables))


def tasks(file: str) -> list[dict[str, Any]]:
    return yaml.safe_load((ROLES / "patroni/tasks" / file).read_text())


def test_what_clients_ask_for_in_their_options_is_not_passed_over():
    pgbouncer = settings("pgbouncer", "pgbouncer.ini.j2")["pgbouncer"]
    assert pgbouncer["ignore_startup_parameters"] == "extra_float_digits"


def test_a_quote_in_pgbouncers_password_is_written_twice():
    line = template("pgbouncer", "userlist.txt.j2", pgbouncer_auth_password="a'b\"c%d$e\\")
    assert line.strip() == '"pgbouncer_auth" "a\'b""c%d$e\\"'


def test_one_variable_says_where_postgresql_is_and_all_three_roles_follow():
    shared = {
        "platform_postgresql_port": 5433,
        "platform_patroni_port": 8009,
        "platform_postgresql_max_connections": 500,
        "platform_postgresql_superuser": "dba",
        "platform_postgresql_data_directory": "/srv/disk/data",
        "platform_postgresql_scope": "orders",
    }
    member = patroni(**shared)
    assert (member["scope"], member["restapi"]["listen"]) == ("orders", "0.0.0.0:8009")
    assert (member["postgresql"]["listen"], member["postgresql"]["data_dir"]) == ("0.0.0.0:5433", "/srv/disk/data")
    assert member["bootstrap"]["dcs"]["postgresql"]["parameters"]["max_connections"] == 500
    assert "--stanza=orders " in member["bootstrap"]["dcs"]["postgresql"]["parameters"]["archive_command"]
    pooler = settings("pgbouncer", "pgbouncer.ini.j2", **shared)
    assert pooler["databases"]["*"] == "host=127.0.0.1 port=5433"
    assert pooler["pgbouncer"]["max_db_connections"] == "470"
    assert role("pgbouncer", **shared).value("pgbouncer_patroni_port") == 8009
    backup = settings(
        "pgbackrest", "pgbackrest.conf.j2", pgbackrest_repository_host="backup-1", ansible_managed="", **shared
    )["orders"]
    assert (backup["pg1-port"], backup["pg1-user"], backup["pg1-path"]) == ("5433", "dba", "/srv/disk/data")


def test_a_superuser_of_another_name_is_the_systems_user_postgres():
    usual, named = patroni(), patroni(patroni_superuser="dba")
    assert usual["postgresql"]["pg_hba"][0] == "local all postgres peer"
    assert "pg_ident" not in usual["postgresql"]
    assert named["postgresql"]["pg_hba"][0] == "local all dba peer map=superuser"
    assert named["postgresql"]["pg_ident"] == ["superuser postgres dba"]


def refusals(**variables: object) -> list[str]:
    return errors(role("patroni", **variables))


@pytest.mark.parametrize(("members", "mode", "refused"), [(2, "on", False), (1, "on", True), (1, "off", False)])
def test_commits_that_nobody_could_confirm_are_refused(members, mode, refused):
    found = refusals(
        patroni_members=HOSTS[:members], patroni_synchronous_mode=mode, patroni_synchronous_mode_strict=True
    )
    assert ["postgresql-1 has no replica" in each for each in found] == [True] * refused


@pytest.mark.parametrize(("mode", "given"), [("automatic", True), ("required", True), ("off", False)])
def test_patroni_gets_the_watchdog_that_it_is_to_use(mode, given):
    unit = template("patroni", "unit.conf.j2", patroni_watchdog_mode=mode)
    assert ("chown postgres /dev/watchdog" in unit) == given


def test_passwords_are_set_after_a_restore_without_waiting_for_replicas_that_are_stopped():
    """With patroni_synchronous_mode_strict they would be waited for, and for ever."""
    (task,) = [task for task in tasks("restore.yml") if "community.postgresql.postgresql_user" in task]
    assert task["environment"] == {"PGOPTIONS": "-c synchronous_commit=local"}


TWO = {"groups": {"postgresql": HOSTS, "backup": ["backup-1", "backup-2"]}}


def test_with_one_repository_pgbackrest_archives_by_itself():
    parameters = patroni()["bootstrap"]["dcs"]["postgresql"]["parameters"]
    assert parameters["archive_command"] == 'pgbackrest --stanza=postgresql archive-push "%p"'
    assert patroni()["postgresql"]["pgbackrest"]["command"].startswith("/usr/bin/pgbackrest --stanza=postgresql ")
    member = settings("pgbackrest", "pgbackrest.conf.j2", ansible_managed="")["global"]
    assert [name for name in member if name.endswith("-host")] == ["repo1-host"]


def test_with_several_each_gets_the_log_by_itself():
    parameters = patroni(**TWO)["bootstrap"]["dcs"]["postgresql"]["parameters"]
    program = "/usr/local/lib/sutazai/pgbackrest-archive"
    assert parameters["archive_command"] == (
        f'if [ -x {program} ]; then {program} push postgresql "%p"; else pgbackrest --stanza=postgresql archive-push "%p"; fi'
    )
    assert patroni(**TWO)["postgresql"]["pgbackrest"]["command"] == f"{program} clone postgresql"
    recovery = role("patroni", **TWO, patroni_restore_repositories=[2, 1]).value("__patroni_recovery_command")
    assert recovery.strip() == f'{program} recover postgresql 2,1 %f "%p"'


def test_members_know_every_repository_and_each_repository_itself():
    text = template("pgbackrest", "pgbackrest.conf.j2", ansible_managed="", **TWO)
    assert "tls-server-auth=backup-1=postgresql\ntls-server-auth=backup-2=postgresql\n" in text
    assert "repo1-host=backup-1.example.com\n" in text
    assert "repo2-host=backup-2.example.com\n" in text
    assert "cipher" not in text
    for name in TWO["groups"]["backup"]:
        text = template("pgbackrest", "pgbackrest.conf.j2", ansible_managed="", inventory_hostname=name, **TWO)
        assert "repo1-path=/var/lib/pgbackrest\n" in text
        assert "repo2" not in text
        # Its backups take locks of their own on the members.
        assert ("pg1-host-config=/etc/pgbackrest/repository-2.conf\n" in text) == (name == "backup-2")
    (other,) = role("pgbackrest", **TWO).value("__pgbackrest_member_files")
    assert other["path"] == "/etc/pgbackrest/repository-2.conf"
    assert "lock-path=/var/spool/pgbackrest/lock-2\n" in other["content"]


def test_a_backup_waits_for_another_repositorys():
    one, several = template("pgbackrest", "backup.service.j2"), template("pgbackrest", "backup.service.j2", **TWO)
    command = "/usr/bin/python3 -B /usr/local/lib/sutazai/pgbackrest-gap/repository_space.py postgresql %i"
    assert f"ExecStart={command}\n" in one
    assert f"ExecStart=/bin/sh -c 'while :; do {command};" in several


def test_a_host_that_was_named_as_the_repository_stays_the_first():
    named = role("pgbackrest", pgbackrest_repository_host="backup-2", **TWO)
    assert named.value("pgbackrest_repository_hosts") == ["backup-2", "backup-1"]


def test_who_writes_and_who_reads_the_history_has_the_least_rights():
    groups = {**INVENTORY["groups"], "agents": ["agent-1"], "swarm_managers": ["manager-1"]}
    clients = {
        "agent-1": {"celery_history_password": "of-workers"},
        "manager-1": {"agent_history_password": "of-agents"},
    }
    tables = [{"database": "application", "table": "agent_data"}, {"database": "application", "table": "other"}]
    given = {"groups": groups, "hostvars": {**INVENTORY["hostvars"], **clients}, "patroni_partitioned_tables": tables}
    patroni = role("patroni", **given)
    users = {user["name"]: user["password"] for user in patroni.value("__patroni_history_users")}
    assert users == {"history": "of-workers", "history_reader": "of-agents"}
    assert patroni.value("__patroni_history_rights") == [
        {"user": "history", "privilege": "INSERT"},
        {"user": "history", "privilege": "SELECT"},
        {"user": "history", "privilege": "DELETE"},
        {"user": "history_reader", "privilege": "SELECT"},
        {"user": "history_reader", "privilege": "DELETE"},
    ]
    assert [table["table"] for table in patroni.value("__patroni_history_tables")] == ["agent_data"]
    own = role("patroni", **given, patroni_users=[{"name": "history", "password": "other"}])
    assert [user["name"] for user in own.value("__patroni_history_users")] == ["history_reader"]
    without = role("patroni", patroni_partitioned_tables=tables)
    assert without.value("__patroni_history_users") == without.value("__patroni_history_tables") == []


@pytest.mark.parametrize(
    ("name", "variables", "message"),
    [
        ("patroni", {"patroni_members": ["postgresql-2"]}, "postgresql-1 is not in patroni_members"),
        ("patroni", {"patroni_rto_preset": "fast", "patroni_ttl_seconds": 15}, "patroni_ttl_seconds is 15."),
        ("patroni", {"patroni_retry_timeout_seconds": 2}, "patroni_retry_timeout_seconds is 2."),
        ("patroni", {"patroni_loop_wait_seconds": 11}, "must not exceed patroni_ttl_seconds (30)"),
        (
            "patroni",
            {"patroni_members": HOSTS[:1], "patroni_removed_members": HOSTS[1:]},
            "Cannot remove postgresql-2: only postgresql-1 would remain",
        ),
        ("patroni", {"patroni_synchronous_mode": "quorum", "__patroni_version": "3.0"}, "has Patroni 3.0"),
        ("patroni", {"patroni_locale": "de_DE"}, "patroni_locale is de_DE,"),
        ("patroni", {"patroni_hba": ["all all trust"]}, "patroni_hba has invalid lines: all all trust."),
        ("pgbouncer", {"pgbouncer_members": ["postgresql-2"]}, "postgresql-1 is not in pgbouncer_members"),
        ("pgbouncer", {"pgbouncer_max_database_connections": 200}, "pgbouncer_max_database_connections is 200."),
        ("pgbouncer", {"pgbouncer_open_files_limit": 1024}, "Set it to more than 5340."),
    ],
)
def test_each_invalid_setting_has_its_own_message(name: str, variables: dict[str, object], message: str) -> None:
    made = role(name, **variables)
    (found,) = errors(made)
    assert message in found


def test_a_new_consul_address_restarts_patroni():
    """A reload keeps the old address, and a new dependency or comment in the unit causes no restart."""
    units = [template("patroni", "unit.conf.j2", patroni_consul_servers=servers) for servers in ([], ["consul-1"])]
    assert process_settings(units[0]) != process_settings(units[1])

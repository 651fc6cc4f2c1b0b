"""Users, databases and extensions as the role patroni keeps them, on a PostgreSQL of the test's own."""

from __future__ import annotations

import json
import sys

import psycopg
import pytest
import yaml

from tests.integration.modules import run_ansible
from tests.integration.postgresql_server import CHECKOUT, Server, connect, installed, with_pgvector
from tests.odd_passwords import ODD

pytestmark = pytest.mark.skipif(not installed(), reason="no /usr/lib/postgresql/*/bin: install postgresql")
PLAYBOOK = """
- hosts: postgresql
  connection: local
  gather_facts: false
  tasks:
    - ansible.builtin.include_role: {name: sutazai.platform.patroni, tasks_from: contents, rolespec_validate: false}
"""


@pytest.fixture
def server():
    started = Server(installed()[-1])
    yield started
    started.stop()


def keep(
    server: Server, directory, users: list[dict], databases: list[dict], clients: dict | None = None, **more
) -> str:
    """The run's last lines. `clients` are further groups."""
    variables = {
        "ansible_python_interpreter": sys.executable,
        "ansible_become": False,  # the server trusts everybody
        "platform_address": "127.0.0.1",
        "patroni_postgresql_port": server.port,
        "patroni_superuser_password": f"superuser {ODD}",
        "patroni_replication_password": f"replication {ODD}",
        "patroni_rewind_password": f"rewind {ODD}",
        "patroni_users": users,
        "patroni_databases": databases,
        "__patroni_socket_directory": str(server.directory),
        "__patroni_cluster": {"leader": "postgresql-1"},
        **more,
    }
    (directory / "play.yml").write_text(PLAYBOOK)
    (directory / "hosts.json").write_text(
        json.dumps({"postgresql": {"hosts": {"postgresql-1": {}}}, **(clients or {})})
    )
    options = [f"--inventory={directory}/hosts.json", f"--extra-vars={json.dumps(variables)}"]
    done = run_ansible("ansible-playbook", *options, str(directory / "play.yml"))
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr
    return done.stdout.splitlines()[-2]


def test_databases_and_their_owners_come_with_their_extensions_and_go_together(server, tmp_path):
    users = [{"name": "shop", "password": f"shop {ODD}"}]
    databases = [{"name": "shop", "owner": "shop", "state": "present", "extensions": ["hstore"]}]
    keep(server, tmp_path, users, databases)
    with connect({**server.login(), "login_db": "shop"}) as connection:
        assert connection.execute("SELECT extname FROM pg_extension WHERE extname <> 'plpgsql'").fetchall() == [
            ("hstore",)
        ]
    assert "changed=0" in keep(server, tmp_path, users, databases)

    absent = [{"name": "shop", "state": "absent"}]
    keep(server, tmp_path, absent, absent)
    with connect(server.login()) as connection:
        left = "SELECT datname FROM pg_database WHERE datname = 'shop' UNION SELECT rolname FROM pg_roles WHERE rolname = 'shop'"
        assert connection.execute(left).fetchall() == []
    assert "changed=0" in keep(server, tmp_path, absent, absent)


def test_workers_and_agents_get_what_the_history_needs(server, tmp_path):
    production = yaml.safe_load((CHECKOUT / "examples/inventory/group_vars/postgresql.yml").read_text())
    clients = {
        "agents": {"hosts": {"agent-1": {"celery_history_password": "of-workers"}}},
        "swarm_managers": {"hosts": {"manager-1": {"agent_history_password": "of-agents"}}},
    }
    given = (
        [{"name": "application", "password": "of-the-application"}],
        [{"name": "application", "owner": "application"}],
        clients,
    )
    tables = {"patroni_partitioned_tables": production["patroni_partitioned_tables"]}
    keep(server, tmp_path, *given, **tables)
    insert = "INSERT INTO agent_data (task_id, tenant_id) VALUES (gen_random_uuid(), 42) ON CONFLICT (task_id, tenant_id) DO NOTHING"
    with connect({**server.login(), "login_db": "application", "login_user": "history"}) as connection:
        connection.execute(insert)
        connection.execute(
            "INSERT INTO agent_data_overflow (id, task_id, tenant_id) "
            "VALUES (nextval(pg_get_serial_sequence('agent_data', 'id')), gen_random_uuid(), 2147483647) "
            "ON CONFLICT (task_id, tenant_id) DO NOTHING"
        )
        connection.execute("INSERT INTO agent_conversations VALUES (42, gen_random_uuid(), gen_random_uuid(), NULL)")
        for table in ("agent_data", "agent_data_overflow", "agent_conversations"):
            connection.execute(f"DELETE FROM {table} WHERE data ->> 'agent_id' = 'erased'")
            with pytest.raises(psycopg.errors.InsufficientPrivilege):
                connection.execute(f"UPDATE {table} SET data = NULL")
    with connect({**server.login(), "login_db": "application", "login_user": "history_reader"}) as connection:
        assert connection.execute("DELETE FROM agent_data RETURNING tenant_id").fetchall() == [(42,)]
        assert connection.execute("DELETE FROM agent_data_overflow RETURNING id").fetchall() == [(2,)]
        assert connection.execute("DELETE FROM agent_conversations RETURNING tenant_id").fetchall() == [(42,)]
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            connection.execute(insert)
    assert "changed=0" in keep(server, tmp_path, *given, **tables)


def test_workers_get_a_memory_database_with_pgvector_where_it_is_installed(tmp_path):
    server = Server(with_pgvector() or installed()[-1])
    clients = {"agents": {"hosts": {"agent-1": {"celery_memory_store": "postgresql", "celery_memory_password": ODD}}}}
    packages = {"__patroni_pgvector_packages": ["pgvector"] if with_pgvector() else []}
    try:
        keep(server, tmp_path, [], [], clients, **packages)
        with connect({**server.login(), "login_db": "sutazai_memory", "login_user": "sutazai_memory"}) as connection:
            connection.execute("CREATE TABLE passages ()")
            extensions = connection.execute("SELECT FROM pg_extension WHERE extname = 'vector'").rowcount
            assert extensions == (1 if with_pgvector() else 0)
    finally:
        server.stop()

"""Builds an application's image on the three-host lab, releases it and rolls it back. The tests run in order."""

from __future__ import annotations

import uuid
from pathlib import Path
from typing import Any

import pytest

from tests.e2e import nginx_application
from tests.e2e.small_lab import LAB, play, set_application

SOURCE = LAB.project / "files/web"
SECRET = "example-pepper"
REVISIONS = "/var/lib/docker-registry/docker/registry/v2/repositories/applications/web-build/_manifests/revisions"


def web(**api: object) -> dict[str, Any]:
    build = {"context": str(SOURCE), "dockerfile_inline": "FROM scratch\nADD root.tar /\nCOPY code /\n"}
    services = nginx_application.services({"build": build}, "$$(cat /code)")
    services["api"].update(api)
    allow = {"controller_paths": [str(SOURCE)]}
    return {"name": "web", "allow": allow, "services": services, "routes": {"proxy": False}}


def run(playbook: str, *variables: str, fails: bool = False) -> str:
    return play(f"application_{playbook}.yml", "-eapplication=web", *(f"-e{each}" for each in variables), fails=fails)


def new_code() -> str:
    (SOURCE / "code").write_text(code := uuid.uuid4().hex)
    return code


def response() -> str:
    return run("exec", "service=proxy", "command=\"sh -c 'wget -qO- 127.0.0.1'\"")


def test_nginx_serves_the_first_deployment(tmp_path: Path) -> None:
    SOURCE.mkdir(exist_ok=True)
    (SOURCE / "root.tar").write_bytes(nginx_application.root_file_system(tmp_path).read_bytes())
    code = new_code()
    set_application(web())
    play("applications.yml")
    assert code in response()


def test_nginx_serves_a_release_and_its_rollback() -> None:
    old, new = (SOURCE / "code").read_text(), new_code()
    run("release", "service=api")
    assert new in response()
    run("rollback")
    assert old in response()


def test_the_registry_deletes_only_the_image_that_nothing_needs(platform) -> None:
    host = platform.group("registry")[0]
    *_older, kept, unused = host.run(f"ls -tr {REVISIONS}/sha256").split()
    host.run(f"touch -d '2 days ago' {REVISIONS}/sha256/*/link")
    new_code()
    run("release", "service=api")
    blobs = host.run("find /var/lib/docker-registry -name data")
    assert kept in blobs and unused not in blobs


def test_a_failed_release_prints_the_containers_output_without_secrets() -> None:
    check = {"test": "wget -qO- 127.0.0.1:1", "interval": "2s", "retries": 1}
    command = ["sh", "-c", "echo started on $$HOST with $$PEPPER; sleep 600"]
    environment = {"HOST": "localhost", "API_KEY": "local", "PEPPER": SECRET}
    set_application(web(healthcheck=check, command=command, environment=environment))
    output = run("release", "service=api", fails=True)
    assert "started on localhost with [redacted]" in output and "Connection refused" in output
    assert SECRET not in output and "Most relevant" not in output


def test_a_release_cannot_change_egress() -> None:
    set_application({**web(), "egress": [{"ports": [443], "destinations": ["192.0.2.0/24"]}]})
    assert "cannot change the egress" in run("release", fails=True)


@pytest.mark.parametrize(("command", "message"), [("\"sh -c 'exit 7'\"", "Exit status: 7"), ("sh -c true", "quotes")])
def test_a_failing_or_unquoted_command_fails(command: str, message: str) -> None:
    assert message in run("exec", "service=api", f"command={command}", fails=True)


def test_removal_deletes_the_recorded_release(platform) -> None:
    set_application({"name": "web", "state": "absent"})
    play("applications.yml")
    assert "web.release" not in platform.group("swarm_managers")[0].run("docker config ls")

"""The closing message of playbooks/new_inventory.yml says which hosts were understood."""

from __future__ import annotations

import json
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import pytest

from tests.integration.modules import ROOT, run_ansible
from tests.integration.self_signed import server_context

HOSTS = ("a=192.0.2.1", "b=192.0.2.2", "c=192.0.2.3")


@pytest.mark.parametrize(
    ("separator", "message"),
    [
        (" ", "It has one host, a, so it is a trial, not highly available. For more hosts, separate them with commas"),
        (",", "It has 3 hosts: a, b, c."),
    ],
)
def test_the_message_names_the_hosts(tmp_path: Path, separator: str, message: str) -> None:
    done = run_ansible(
        "ansible-playbook",
        "--inventory=localhost,",
        f"--extra-vars=new_inventory={tmp_path / 'prod'}",
        f"--extra-vars=new_inventory_hosts={separator.join(HOSTS)}",
        str(ROOT / "playbooks/new_inventory.yml"),
    )
    assert done.returncode == 0, done.stdout + done.stderr
    output = " ".join(done.stdout.split())
    assert message in output
    assert ("trial" in output) == (separator == " ")


def test_the_closing_message_of_site_leads_through_the_bastion(tmp_path: Path) -> None:
    options = {
        "new_inventory": str(tmp_path / "prod"),
        "new_inventory_hosts": ",".join(HOSTS),
        "new_inventory_ssh_hosts": "b=host.example:2222",
        "new_inventory_bastion": "jump@bastion.example",
        "new_inventory_user": "admin",
    }
    arguments = [f"--extra-vars={name}={value}" for name, value in options.items()]
    done = run_ansible(
        "ansible-playbook", "--inventory=localhost,", *arguments, str(ROOT / "playbooks/new_inventory.yml")
    )
    assert done.returncode == 0, done.stdout + done.stderr
    # The last task connects to no host.
    done = run_ansible(
        "ansible-playbook",
        f"--inventory={tmp_path / 'prod'}",
        "--connection=local",
        "--start-at-task=Print how to connect",
        '--extra-vars={"__smoke_test": {"results": [{"json": {"output": "It is\\nParis.", "backend": "http"}}]}}',
        str(ROOT / "playbooks/smoke_test.yml"),
    )
    assert done.returncode == 0, done.stdout + done.stderr
    state = tmp_path / "prod/.state"
    assert set(done.stdout.splitlines()) >= {
        "Response:        It is Paris. (backend: http)",
        "To do:           each of these addresses fails with its host. Set platform_edge_address or platform_vip; "
        "see docs/lookup/gateway.md#load-balancers.",
        f"To do:           {state} has the CA, but is in no Git repository. Commit it with the inventory.",
        f'curl --cacert {state}/pki/ca.crt -H "Authorization: Bearer $(cat {state}/local/api-key)" -d \'{{"tenant_id": 1, '
        '"agent_id": "smoke-test", "prompt": "What is the capital of France?"}\' https://192.0.2.1/v1/tasks',
        "  ssh -N -L 8443:192.0.2.1:443 -o ProxyJump=jump@bastion.example admin@192.0.2.1",
        "Status page:     https://192.0.2.2:9090/user/, https://192.0.2.3:9090/user/",
        "  ssh -N -L 9090:192.0.2.2:9090 -o ProxyJump=jump@bastion.example -p 2222 admin@host.example",
        "Warning: no operator is notified of alerts. Set alertmanager_receivers in group_vars/monitoring.yml.",
    }, done.stdout


def test_the_controller_tests_an_own_certificate_at_the_edge_address(tmp_path):
    class Edge(BaseHTTPRequestHandler):
        def do_GET(self):
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Type: application/json\r\n\r\n")
            self.wfile.write(b'{"status": "done", "output": "Paris", "backend": "http"}')

        do_POST = do_GET

    with HTTPServer(("127.0.0.1", 0), Edge) as server:
        server.socket = server_context(tmp_path / "own.crt").wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        host = {"platform_address": "127.0.0.2", "ansible_host": "127.0.0.1", "ansible_port": 1}  # unreachable
        host |= {"platform_edge_address": "127.0.0.1", "haproxy_port": server.server_port}
        host |= {"haproxy_tls_cert_file": "/etc/own.crt", "platform_state_directory": str(tmp_path)}
        inventory = tmp_path / "hosts.json"
        inventory.write_text(json.dumps({group: {"hosts": {"a": host}} for group in ("load_balancers", "agents")}))
        arguments = (f"-i{inventory}", str(ROOT / "playbooks/smoke_test.yml"))
        done = run_ansible("ansible-playbook", *arguments, SSL_CERT_FILE=str(tmp_path / "own.crt"))
        server.shutdown()
    assert f"Address:         https://127.0.0.1:{server.server_port}" in done.stdout, done.stdout + done.stderr

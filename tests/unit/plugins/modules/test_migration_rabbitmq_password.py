"""The shovels' password is derived inside the module, so Ansible does not know it from an option."""

from __future__ import annotations

import json
import sys
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

from ansible_collections.sutazai.platform.plugins.module_utils.migration.rabbitmq_shovels import password_of

from tests.integration.modules import run_ansible

LOGIN = {"username": "admin", "password": "the-administrators"}


class Broker(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(400)
        self.end_headers()
        self.wfile.write(json.dumps({"reason": f"bad shovel {password_of(LOGIN)}"}).encode())


def test_a_brokers_error_does_not_reveal_the_shovels_password():
    with HTTPServer(("127.0.0.1", 0), Broker) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        login = {**LOGIN, "url": f"http://127.0.0.1:{server.server_port}"}
        arguments = {"step": "report", "old": {**login, "address": "127.0.0.1"}, "new": login}
        options = ("--module-name=sutazai.platform.migration_rabbitmq", f"--args={json.dumps(arguments)}")
        python = f"--extra-vars=ansible_python_interpreter={sys.executable}"
        done = run_ansible("ansible", "localhost", "--inventory=localhost,", "--connection=local", python, *options)
        server.shutdown()
    output = done.stdout + done.stderr
    assert "bad shovel" in output
    assert password_of(LOGIN) not in output

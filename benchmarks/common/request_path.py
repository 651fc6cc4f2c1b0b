"""Sends tasks through the whole request path of the lab, and kills hosts meanwhile."""

from __future__ import annotations

import json
import shlex
import time
import zipfile
from collections.abc import Callable
from typing import Any

from benchmarks.common.hosts import Hosts
from lab import builds

CLIENT = "client-1"
PLACE = "/root/platform-load"


class Lab(Hosts):
    #: How long a killed host stays away.
    down_seconds = 20

    def vegeta(self, targets: str, *options: str) -> dict[str, Any]:
        """What it reports, of an attack by the client host."""
        tool = next(artifact for artifact in builds.load() if artifact.name == "vegeta")
        if not self.says(CLIENT, f"test -x {PLACE}/vegeta"):
            with zipfile.ZipFile(self.settings.cache / "artifacts" / tool.file) as archive:
                program = archive.read("vegeta")
            self.run(CLIENT, f"mkdir -p {PLACE} && cat > {PLACE}/new && chmod 755 {PLACE}/new", program)
            self.run(CLIENT, f"mv {PLACE}/new {PLACE}/vegeta")
        attack = f"{PLACE}/vegeta attack -format=json -root-certs=/etc/sutazai/pki/ca.crt {shlex.join(options)}"
        report = self.run(CLIENT, f"{attack} | {PLACE}/vegeta report -type=json", targets.encode())
        return dict(json.loads(report))


def whole_host(choose: Callable[[Lab], str]) -> Callable[[Lab], str]:
    def kill(lab: Lab) -> str:
        host = choose(lab)
        lab.container("kill", host)
        try:
            time.sleep(lab.down_seconds)
        finally:
            lab.container("start", host)
        return host

    return kill

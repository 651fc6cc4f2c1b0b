"""The load tool: requests come at a rate, whatever becomes of the earlier ones."""

from __future__ import annotations

import base64
import json
import subprocess
from typing import Any

AGENTS = 500


def tasks(url: str, prefer: str) -> str:
    """Its targets: a task for each of many agents."""
    header = {"Prefer": [prefer], "Content-Type": ["application/json"]}
    bodies = (json.dumps({"tenant_id": 42, "agent_id": f"agent-{n}", "prompt": "Why?"}) for n in range(AGENTS))
    target = {"method": "POST", "url": f"{url}/v1/tasks", "header": header}
    return "".join(json.dumps({**target, "body": base64.b64encode(body.encode()).decode()}) + "\n" for body in bodies)


def from_here(program: str, targets: str, *options: str) -> dict[str, Any]:
    """Runs vegeta on this machine, and returns its report."""
    attack = [program, "attack", "-format=json", *options]
    results = subprocess.run(attack, input=targets.encode(), capture_output=True, check=True).stdout
    report = subprocess.run([program, "report", "-type=json"], input=results, capture_output=True, check=True).stdout
    return dict(json.loads(report))

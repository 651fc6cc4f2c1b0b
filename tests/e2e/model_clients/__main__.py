"""Run real clients and agent frameworks against the three-host lab and its model. Clients that you do not name keep their results."""

from __future__ import annotations

import argparse
import json
import os
import subprocess
from typing import Any

from benchmarks.common.model_lab import ModelLab
from benchmarks.common.report import LOGS, keep, kept, say, table
from tests.e2e.model_clients.checks import CHECKS, WORKS, Checker
from tests.e2e.model_clients.install import CLIENTS, command

RESULTS = LOGS / "model_clients"
TIMEOUT_SECONDS = 600


def environment(lab: ModelLab) -> dict[str, str]:
    ca = str(lab.settings.state / "pki/ca.crt")
    return {
        "PATH": os.environ["PATH"],
        "OPENAI_BASE_URL": f"https://{lab.virtual_address}/v1",
        "OPENAI_API_KEY": lab.key,
        "SSL_CERT_FILE": ca,
        "NODE_EXTRA_CA_CERTS": ca,
        # These clients would otherwise contact their makers.
        "OPENAI_AGENTS_DISABLE_TRACING": "1",
        "LITELLM_LOCAL_MODEL_COST_MAP": "True",
    }


def run_client(name: str, variables: dict[str, str], checker: Checker) -> dict[str, Any]:
    """Each feature runs in its own process, which prints its result as the last line."""
    program, row = command(name), {"packages": " ".join(CLIENTS[name].packages)}
    for feature in CHECKS:
        log = LOGS / f"model-clients-{name}-{feature}.log"
        with log.open("w", encoding="utf-8") as errors:
            done = subprocess.run(
                [*program, feature],
                env=variables,
                stdout=subprocess.PIPE,
                stderr=errors,
                timeout=TIMEOUT_SECONDS,
                check=False,
            )
        if done.returncode:
            row[feature] = "error"
            say(f"{name}, {feature}: exit code {done.returncode}. See {log}.")
        else:
            result = json.loads(done.stdout.splitlines()[-1])
            row[feature] = WORKS if CHECKS[feature](checker, result) else "wrong result"
            say(f"{name}, {feature}: {row[feature]}: {result!r:.200}")
    return row


def page(runs: dict[str, Any]) -> str:
    rows = [
        [client.title, f"`{runs[name]['packages']}`", *(runs[name][feature] for feature in CHECKS)]
        for name, client in CLIENTS.items()
        if name in runs
    ]
    return table(["Client", "Packages", *(feature.capitalize() for feature in CHECKS)], rows)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("clients", nargs="*", metavar="CLIENT", help=f"any of {', '.join(CLIENTS)}")
    names = parser.parse_args().clients or list(CLIENTS)
    if unknown := set(names) - set(CLIENTS):
        parser.error(f"no such client: {', '.join(sorted(unknown))}")
    lab = ModelLab()
    LOGS.mkdir(parents=True, exist_ok=True)
    variables = environment(lab)
    checker = Checker(lab)
    for name in names:
        runs = kept(RESULTS) | {name: run_client(name, variables, checker)}
        keep(RESULTS, runs, page(runs))
    if failed := [name for name in names if any(runs[name][feature] != WORKS for feature in CHECKS)]:
        raise SystemExit(f"These clients failed: {', '.join(failed)}")


if __name__ == "__main__":
    main()

"""Searches the central logs."""

from __future__ import annotations

import json


def search(store, query: str) -> list[dict]:
    url = f"https://{store.address}:9428/select/logsql/query"
    command = f"curl -sSf -K - --cacert /etc/sutazai/pki/ca.crt {url}"
    # sudo logs its arguments, so a query there would find itself.
    data = f"data-urlencode = {json.dumps(f'query={query}')}\n"
    login = store.login("operator", store.variables["prometheus_password"])
    return [json.loads(line) for line in store.run(command, stdin=login + data).splitlines()]

# Apache License 2.0 (see LICENSE)
"""Inspects, builds and saves images through the Docker daemon's socket."""

from __future__ import annotations

import base64
import http.client
import json
import os
import re
import shutil
from collections.abc import Iterable, Iterator, Mapping
from contextlib import closing
from typing import Any
from urllib.parse import quote, urlencode

from ansible_collections.sutazai.platform.plugins.module_utils.application_content.context import DOCKERFILE
from ansible_collections.sutazai.platform.plugins.module_utils.application_content.images import login_host
from ansible_collections.sutazai.platform.plugins.module_utils.application_content.trees import ContentError
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    Engine,
    EngineRefused,
    EngineUnreachable,
    _Connection,
)

FAILURES = (ContentError, EngineRefused, EngineUnreachable, OSError, http.client.HTTPException)


def image_path(name: str) -> str:
    return f"/images/{quote(name, safe=':@/')}"


def inspect(engine: Engine, name: str) -> dict[str, Any]:
    """Empty if the host does not have the image."""
    try:
        return dict(engine.get(f"{image_path(name)}/json"))
    except EngineRefused as error:
        if error.status == 404:
            return {}
        raise


def platform_arguments(engine: Engine) -> dict[str, str]:
    """The build arguments that BuildKit predefines, and the classic builder would leave empty."""
    version = engine.get("/version")
    values = {"OS": version["Os"], "ARCH": version["Arch"], "PLATFORM": f"{version['Os']}/{version['Arch']}"}
    return {f"{side}{key}": value for side in ("BUILD", "TARGET") for key, value in values.items()}


def build(
    engine: Engine, context: str, query: Mapping[str, str], logins: Iterable[Mapping[str, Any]], timeout: int
) -> Iterator[tuple[int, str]]:
    """After each step, yields the number of the stage and the short ID of the step's image."""
    accounts: dict[str, dict[str, str]] = {}
    for each in logins:
        host = login_host(each["registry"]) or "https://index.docker.io/v1/"
        accounts.setdefault(host, {"username": str(each["username"]), "password": str(each["password"])})
    headers = {
        "Content-Type": "application/x-tar",
        "Content-Length": str(os.path.getsize(context)),
        "X-Registry-Config": base64.urlsafe_b64encode(json.dumps(accounts).encode()).decode(),
    }
    path = f"{engine.prefix}/build?{urlencode({**query, 'dockerfile': DOCKERFILE, 'forcerm': '1'})}"
    with closing(_Connection(engine.socket, timeout)) as connection, open(context, "rb") as file:
        connection.request("POST", path, file, headers)
        response = connection.getresponse()
        if response.status != 200:
            raise ContentError(response.read().decode(errors="replace").strip())
        output, stage = "", 0
        for line in response:
            message = json.loads(line) if line.strip() else {}
            output = (output + message.get("stream", ""))[-2000:]
            if step := re.fullmatch(r" ---> ([0-9a-f]{12})\n", message.get("stream", "")):
                yield stage, step[1]
            stage += "aux" in message  # follows each stage
            if message.get("error"):
                raise ContentError(f"{message['error']}\nThe end of the build's output:\n{output}")


def save(engine: Engine, name: str, path: str, timeout: int) -> None:
    with closing(_Connection(engine.socket, timeout)) as connection:
        connection.request("GET", f"{engine.prefix}{image_path(name)}/get")
        response = connection.getresponse()
        if response.status != 200:
            raise ContentError(f"Cannot save {name}: {response.read().decode(errors='replace').strip()}")
        with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as file:
            shutil.copyfileobj(response, file)


def logs(engine: Engine, container: Mapping[str, Any], lines: int) -> str:
    with closing(_Connection(engine.socket, 30)) as connection:
        connection.request("GET", f"{engine.prefix}/containers/{container['Id']}/logs?stdout=1&stderr=1&tail={lines}")
        response = connection.getresponse()
        # An error and a terminal's output are plain text. Other output has a header before each part.
        output = response.read() if response.status != 200 or container["Config"]["Tty"] else b""
        while header := response.read(8):
            output += response.read(int.from_bytes(header[4:]))
    return output.decode(errors="replace")

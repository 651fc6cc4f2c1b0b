# Apache License 2.0 (see LICENSE)
"""Talking to this host's Docker engine through its socket. What is secret is in the request's body, never in an argument."""

from __future__ import annotations

import http.client
import json
import os
import socket
import time
from collections.abc import Mapping
from typing import Any
from urllib.error import HTTPError, URLError
from urllib.parse import urlencode

from ansible_collections.sutazai.platform.plugins.module_utils.common.http_api import send
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.spread import with_replicas
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.state import local_of, message_of

API = "http://localhost"
# What Debian 12's engine (20.10) speaks, the oldest here. Newer ones speak it too, until they no longer do: Docker 29 begins with 1.44.
OLDEST_VERSION = (1, 41)
UPDATE_ATTEMPTS = 10
# Docker's errors during a leader election, and from an overloaded manager. After the last two, a write may have succeeded.
NO_LEADER = "does not have a leader"
ELECTION_ERRORS = (NO_LEADER, "lost leader", "deadline exceeded")
ELECTION_SECONDS = 60
IPVS_PATHS = ("proc/net/ip_vs", "sys/module/ip_vs")
CONNECTION_ARGUMENTS = {"socket": {"type": "path", "default": "/run/docker.sock"}}


class EngineUnreachable(Exception):
    """Nothing answers at the socket."""


class EngineRefused(Exception):
    """The engine answers, but not with what was asked for."""

    def __init__(self, status: int, message: str) -> None:
        super().__init__(message)
        self.status = status


def has_ipvs(root: str = "/") -> bool:
    """Whether this host's kernel has IPVS, or a module for it: the engine loads that when a service first needs it."""
    if any(os.path.exists(os.path.join(root, path)) for path in IPVS_PATHS):
        return True
    try:
        with open(os.path.join(root, "lib/modules", os.uname().release, "modules.dep"), encoding="utf-8") as modules:
            return any("/ip_vs.ko" in line.split(":")[0] for line in modules)
    except OSError:
        return False


def version_for(engine: Mapping[str, Any]) -> str:
    """The version of the API to speak with an engine that answers so to /version: one for all engines, as long as they know it."""
    least = tuple(int(part) for part in str(engine.get("MinAPIVersion") or "0").split("."))
    return ".".join(map(str, max(least, OLDEST_VERSION)))


class Engine:
    def __init__(self, socket: str, newest: bool = False, patient: bool = False) -> None:
        """Uses the newest API version with `newest`, which hides no field. Waits through an election with `patient`."""
        self.socket, self.newest, self.patient = socket, newest, patient
        self._prefix = ""

    @property
    def prefix(self) -> str:
        """What paths begin with."""
        if not self._prefix:
            said = self._ask("GET", "/version")
            self._prefix = f"/v{said['ApiVersion'] if self.newest else version_for(said)}"
        return self._prefix

    def there(self) -> bool:
        return os.path.exists(self.socket)

    def request(
        self, method: str, path: str, body: Any = None, timeout: int = 60, headers: Mapping[str, str] | None = None
    ) -> Any:
        """Returns the response's JSON. Never repeats a creation that may have succeeded. An update names its version."""
        deadline, repeated = time.monotonic() + ELECTION_SECONDS, False
        temporary = (NO_LEADER,) if path.endswith("/create") else ELECTION_ERRORS
        while True:
            try:
                return self._ask(method, self.prefix + path, body, timeout, headers)
            except EngineRefused as refused:
                if repeated and method == "DELETE" and refused.status == 404:
                    return None
                if not (self.patient and time.monotonic() < deadline and any(e in str(refused) for e in temporary)):
                    raise
            repeated = True
            time.sleep(1)

    def _ask(
        self, method: str, path: str, body: Any = None, timeout: int = 60, headers: Mapping[str, str] | None = None
    ) -> Any:
        try:
            return send(
                API + path, method, body, headers=dict(headers or {}), unix_socket=self.socket, timeout=timeout
            ).json()
        except HTTPError as error:
            raise EngineRefused(error.code, message_of(error.code, error.read().decode(errors="replace"))) from None
        except (URLError, OSError) as error:
            raise EngineUnreachable(
                f"The Docker daemon does not respond at {self.socket} ({error}). Check `systemctl status "
                "docker` and `journalctl -u docker`."
            ) from None

    def get(self, path: str, headers: Mapping[str, str] | None = None) -> Any:
        return self.request("GET", path, headers=headers)


def _filters(**filters: list[str]) -> str:
    return urlencode({"filters": json.dumps(filters)})


def no_swarm_yet(engine: Engine) -> bool:
    """On a fresh host in check mode, what would have brought the engine and its Swarm has only said so."""
    return not engine.there() or local_of(engine.get("/info")).state == "inactive"


def find_service(engine: Engine, name: str) -> dict[str, Any] | None:
    """A Swarm's service. The engine finds names that begin so, too."""
    found = [each for each in engine.get(f"/services?{_filters(name=[name])}") or [] if each["Spec"]["Name"] == name]
    return found[0] if found else None


def tasks_of(engine: Engine, service_id: str) -> list[dict[str, Any]]:
    return list(engine.get(f"/tasks?{_filters(service=[service_id])}") or [])


def update_spec(engine: Engine, path: str, seen: Mapping[str, Any], spec: Mapping[str, Any], **options: Any) -> None:
    """Replaces the specification of a node, a service or the Swarm, unless another client has changed it since `seen`.

    Swarm also rejects the request after it has changed only the object's status. The request is then repeated.
    """
    current = seen
    for remaining in reversed(range(UPDATE_ATTEMPTS)):
        try:
            engine.request("POST", f"{path}/update?version={current['Version']['Index']}", spec, **options)
            return
        except EngineRefused as refused:
            if not remaining or "out of sequence" not in str(refused):
                raise
            time.sleep(0.5)  # this manager's copy may lag behind the leader's
            if (current := engine.get(path))["Spec"] != seen["Spec"]:
                if current["Spec"] == spec:
                    return  # an attempt succeeded, but its response was lost in an election
                raise


def resize(engine: Engine, service: Mapping[str, Any], replicas: int) -> None:
    update_spec(engine, f"/services/{service['ID']}", service, with_replicas(service["Spec"], replicas))


class _Connection(http.client.HTTPConnection):
    def __init__(self, path: str, timeout: int) -> None:
        super().__init__("localhost", timeout=timeout)
        self.path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self.path)


def load_image(engine: Engine, path: str, timeout: int) -> None:
    """Give the engine a file of `docker save`. It is sent piece by piece: images are larger than what a module should hold in memory."""
    connection = _Connection(engine.socket, timeout)
    try:
        with open(path, "rb") as file:
            headers = {"Content-Type": "application/x-tar", "Content-Length": str(os.fstat(file.fileno()).st_size)}
            connection.request("POST", f"{engine.prefix}/images/load?quiet=1", file, headers)
            response = connection.getresponse()
            _refuse_errors(response.status, response.read().decode(errors="replace"))
    except (OSError, http.client.HTTPException) as error:
        raise EngineUnreachable(f"Cannot load {path} into the Docker daemon at {engine.socket}: {error}") from error
    finally:
        connection.close()


def pull_image(engine: Engine, name: str, login: Mapping[str, str], timeout: int) -> None:
    """Have the engine get an image from a registry. The login is in a header, which no log has."""
    connection = _Connection(engine.socket, timeout)
    try:
        connection.request(
            "POST", f"{engine.prefix}/images/create?{urlencode({'fromImage': name})}", headers=dict(login)
        )
        response = connection.getresponse()
        _refuse_errors(response.status, response.read().decode(errors="replace"))
    except (OSError, http.client.HTTPException) as error:
        raise EngineUnreachable(f"Cannot pull {name} through the Docker daemon at {engine.socket}: {error}") from error
    finally:
        connection.close()


def _refuse_errors(status: int, body: str) -> None:
    """What is begun with 200 may still fail: the answer is a line for each step."""
    if status != 200:
        raise EngineRefused(status, message_of(status, body))
    for line in body.splitlines():
        try:
            said = json.loads(line)
        except ValueError:
            continue
        if isinstance(said, dict) and said.get("error"):
            raise EngineRefused(status, str(said["error"]))

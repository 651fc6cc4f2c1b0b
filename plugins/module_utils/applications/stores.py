"""Recognises the stores in a Compose model, and reads the logins that their clients use."""

from __future__ import annotations

import hmac
import os
import re
import shlex
from collections.abc import Mapping
from typing import Any

from ..postgresql.application_settings import real_names
from .mounts import Directories, content, may_leave_controller
from .names import database_name, prefixed
from .report import Service, setting

PORTS = {"redis": 6379, "postgresql": 5432, "rabbitmq": 5672, "ollama": 11434, "neo4j": 7687, "qdrant": 6333}
KINDS = tuple(PORTS)
GROUPS = {**{kind: kind for kind in KINDS}, "redis": "application_redis"}
SHARED = ("neo4j", "qdrant")
VECTOR_IMAGES = ("pgvector/pgvector", "ankane/pgvector")
IMAGES = {
    "redis": "redis",
    "postgres": "postgresql",
    **dict.fromkeys(VECTOR_IMAGES, "postgresql"),
    "rabbitmq": "rabbitmq",
    "ollama/ollama": "ollama",
    "neo4j": "neo4j",
    "qdrant/qdrant": "qdrant",
}
# The last part of an image's name. These servers can have other features, variables or commands than the platform's.
SIMILAR_IMAGES = {
    **{kind: kind for kind in KINDS},
    **dict.fromkeys(("valkey", "keydb", "dragonfly", "redict", "redis-stack", "redis-stack-server"), "redis"),
    **dict.fromkeys(("postgres", "pgvector", "postgis", "timescaledb", "timescaledb-ha", "paradedb"), "postgresql"),
}
SERVER_COMMANDS = ("redis-server", "postgres", "rabbitmq-server", "serve", "neo4j", "./qdrant")
PORT_VARIABLES = {"postgresql": "PGPORT", "rabbitmq": "RABBITMQ_NODE_PORT", "qdrant": "QDRANT__SERVICE__HTTP_PORT"}
INIT_DIRECTORY = "/docker-entrypoint-initdb.d"
# The official image skips all other files.
INIT_FILE = re.compile(r"[^.].*\.(sh|sql|sql\.(gz|xz|zst))")
UNUSED_KEYS = ("volumes", "ports", "command", "entrypoint", "build", "configs")
FIRST_REDIS_PORT = 16400
WITH_PASSWORD = ("redis", "postgresql", "rabbitmq")
SHELLS = ("sh", "bash", "ash")
SHELL_VARIABLE = re.compile(r"\$(?:(\w+)|\{(\w+)\})")


def repository(service: Service) -> str:
    name = re.sub(r"(:[^/@]*)?(@.*)?$", "", service.get("image", ""), count=1)
    return re.sub(r"^((index\.)?docker\.io/)?(library/)?", "", name)


def command(service: Service) -> list[str]:
    """The server's command. Files often wrap it in `sh -c` only to expand a password from the environment."""
    words: list[str] = service.get("command", [])
    if len(words) != 3 or os.path.basename(words[0]) not in SHELLS or words[1] != "-c":
        return words
    script, environment = words[2].strip().removeprefix("exec "), service.get("environment", {})
    used = [environment.get(plain or braced) for plain, braced in SHELL_VARIABLE.findall(script)]
    is_simple = not re.search(r"[$`;&|<>()#*?\\\n]", SHELL_VARIABLE.sub("", script)) and script.count('"') % 2 == 0
    if not is_simple or "'" in script or not all(value and not re.search(r"\s", value) for value in used):
        return words
    return [
        SHELL_VARIABLE.sub(lambda match: environment[match[1] or match[2]], word) for word in shlex.split(script)
    ] or words


def kind_of(service: Service) -> str:
    """The kind of store that replaces the service, or `none`."""
    if chosen := service.settings.get("stores", {}).get(service.name):
        return str(chosen)
    kind = IMAGES.get(repository(service), "none")
    if kind == "none":
        if similar := SIMILAR_IMAGES.get(os.path.basename(repository(service))):
            service.warn(
                f"resembles {similar}, but runs as a container without failover. If the platform's {similar} has the "
                f"features that you need, set {setting(stores={service.name: similar})}. "
                f"Otherwise, set {setting(stores={service.name: 'none'})}."
            )
        return kind
    program = os.path.basename((command(service) or ["-"])[0])
    is_server = program.startswith("-") or program in map(os.path.basename, SERVER_COMMANDS)
    # These files can define more users, virtual hosts and protocols.
    targets = [each.get("target", "") for key in ("volumes", "configs") for each in service.get(key, [])]
    is_configured = any(target.startswith("/etc/rabbitmq") for target in targets)
    if service.get("entrypoint") or service.get("build") or not is_server or is_configured:
        script = " ".join([*service.get("entrypoint", []), *service.get("command", [])])
        remedy = (
            f"Run the container with {setting(stores={service.name: 'none'})}, or replace it by the platform's store "
            f"with {setting(stores={service.name: kind})}."
        )
        if kind == "ollama" and "pull" in script and "serve" not in script:
            remedy = f"Add its models to ollama_models, and set {setting(exclude=[service.name])}. {remedy}"
        why = f"The service has an image of {kind}, but its own command, build or configuration."
        service.problem("image", why, remedy)
        return "none"
    return kind


def variable(service: Service, name: str, default: str, directories: Directories) -> str:
    """An environment variable, or the secret that its _FILE variant names."""
    environment = service.get("environment", {})
    if path := environment.get(f"{name}_FILE"):
        for secret in service.get("secrets", []):
            if os.path.join("/run/secrets", secret.get("target", secret["source"])) == path:
                return content(service, "secrets", secret["source"], directories).rstrip("\n")
        service.problem("environment", f"{name}_FILE names no secret of the service.", f"Set {name} instead.")
    return str(environment.get(name) or default)


def option(service: Service, *names: str) -> str:
    """The value of a command-line option. Redis also accepts an option and its value as one argument."""
    words = command(service)
    for word, following in zip(words, [*words[1:], ""], strict=False):
        for name in names:
            if word == name or word.startswith((f"{name} ", f"{name}=")):
                return str(word[len(name) + 1 :] or following)
    return ""


def init_files(service: Service, directories: Directories) -> list[str]:
    files: dict[str, str] = {}
    for each in service.get("configs", []):
        if each.get("target", "").startswith(INIT_DIRECTORY):
            service.reject("configs", "An initialisation script is a config.", "Use a bind mount for it.")
    for mount in service.get("volumes", []):
        source, target = mount.get("source", ""), mount["target"].rstrip("/")
        if INIT_DIRECTORY not in (target, os.path.dirname(target)):
            continue
        key = f"volumes:{mount['target']}"
        if mount["type"] != "bind" or not os.path.exists(source):
            service.reject(key, f"{source or target} does not exist on the controller.", "Provide the scripts.")
        elif may_leave_controller(service, key, source, directories):
            found = {os.path.basename(target): source}
            if os.path.isdir(source):
                found = {name: os.path.join(source, name) for name in os.listdir(source) if target == INIT_DIRECTORY}
            scripts = {
                name: path for name, path in found.items() if INIT_FILE.fullmatch(name) and not os.path.isdir(path)
            }
            # A script may be a link to any file on the controller.
            files |= {
                name: path for name, path in scripts.items() if may_leave_controller(service, key, path, directories)
            }
    return [files[name] for name in sorted(files)]


def postgresql(service: Service, directories: Directories) -> dict[str, Any]:
    user = variable(service, "POSTGRES_USER", "postgres", directories)
    password = variable(service, "POSTGRES_PASSWORD", "", directories)
    trust = variable(service, "POSTGRES_HOST_AUTH_METHOD", "", directories) == "trust"
    if not password and not trust:
        login = setting(services={service.name: {"environment": {"POSTGRES_PASSWORD": "..."}}})
        service.problem("environment", "PostgreSQL has no password for its clients.", f"Set it with {login}.")
    extensions = ["vector"] if repository(service) in VECTOR_IMAGES else []
    name = database_name(service.report.application)
    result = {
        "client_user": user,
        "client_password": password,
        "trust": trust,
        "client_database": variable(service, "POSTGRES_DB", user, directories),
        "user": name,
        "database": name,
        "extensions": list(dict.fromkeys(extensions + service.settings.get("postgresql", {}).get("extensions", []))),
        "init_files": init_files(service, directories),
    }
    application = {"name": service.report.application, "settings": service.settings, "stores": {"postgresql": result}}
    return {**result, "databases": real_names(application)}


def store(service: Service, kind: str, slot: int, directories: Directories) -> dict[str, Any]:
    """The store's part of the plan, without its names and its password."""
    application, own = service.report.application, setting(stores={service.name: "none"})
    result: dict[str, Any] = {"port": PORTS[kind]}
    port = option(service, "--port", "-p") or service.get("environment", {}).get(PORT_VARIABLES.get(kind))
    if port and port != str(PORTS[kind]):
        why = f"The platform offers {kind} only at port {PORTS[kind]}."
        service.problem("command", why, f"Use that port, or run the container with {own}.")
    if kind in SHARED and kind not in service.settings.get("allow", {}).get("shared_stores", []):
        service.problem(
            "image",
            f"The platform has one {kind} for all its users, so the application could read and change their data.",
            f"Allow this with {setting(allow={'shared_stores': [kind]})}, or run the container with {own}.",
        )
    if kind == "redis":
        result.update(
            client_password=option(service, "--requirepass"),
            arguments=command(service),
            server_port=FIRST_REDIS_PORT + slot,
        )
    elif kind == "postgresql":
        result.update(postgresql(service, directories))
    elif kind == "rabbitmq":
        result.update(
            client_user=variable(service, "RABBITMQ_DEFAULT_USER", "guest", directories),
            client_password=variable(service, "RABBITMQ_DEFAULT_PASS", "guest", directories),
            client_vhost=variable(service, "RABBITMQ_DEFAULT_VHOST", "/", directories),
            user=prefixed(application),
            vhost=prefixed(application),
        )
    elif kind == "neo4j":
        user, _separator, password = variable(service, "NEO4J_AUTH", "neo4j/neo4j", directories).partition("/")
        result.update(client_user=user, client_password=password)
    elif kind == "qdrant":
        result["grpc_port"] = 6334
    if unused := [name for name in UNUSED_KEYS if service.get(name) and (name, kind) != ("command", "redis")]:
        service.warn(f"is replaced by the platform's {kind}, without its data. Unused keys: {', '.join(unused)}.")
    return result


def with_passwords(application: Mapping[str, Any], key: str) -> dict[str, Any]:
    """The application's plan with the passwords that the proxies use to log in to the stores."""
    found = {kind: dict(each) for kind, each in application["stores"].items()}
    for kind in set(found) & set(WITH_PASSWORD):
        found[kind]["password"] = hmac.new(key.encode(), f"{application['name']}/{kind}".encode(), "sha256").hexdigest()
    return {**application, "stores": found}


def missing_group(service: Service, kind: str, groups: Mapping[str, Any]) -> None:
    if not groups.get(GROUPS[kind]):
        alternative = f", or run the container with {setting(stores={service.name: 'none'})}" if service.keys else ""
        service.problem(
            "image",
            f"The application needs {kind}, but the group {GROUPS[kind]} has no hosts.",
            f"Add hosts to the group{alternative}.",
        )

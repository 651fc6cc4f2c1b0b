"""Finds addresses in a service's environment and command that work with Compose, but not on the platform.

Messages name the variable but not its value, which may contain a password.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any
from urllib.parse import SplitResult, parse_qs, unquote, urlsplit

from .report import BY_HAND, Service, setting

URL = re.compile(r"(?<![\w+])[a-z][a-z0-9+]*://[^\s\"',;]+")
HOST_AND_PORT = re.compile(r"[\w.-]+:\d+")
UNSUPPORTED_SCHEMES = re.compile(r"rediss|amqps|https|neo4j.*|bolt\+s.*")
STORE_SCHEMES = re.compile(r"(rediss?|amqps?|postgres(ql)?|neo4j|bolt)(\+\w+)?")
UNKNOWN_DATABASE = "a database that neither an init file nor postgresql.databases names"
LOOPBACK = ("localhost", "127.0.0.1")


def addresses(service: Service) -> Iterator[tuple[str, SplitResult]]:
    texts = {name: value or "" for name, value in service.get("environment", {}).items()}
    texts["The command"] = " ".join([*service.get("entrypoint", []), *service.get("command", [])])
    for place, text in texts.items():
        for found in [f"//{text}"] if HOST_AND_PORT.fullmatch(text) else URL.findall(text):
            try:
                url = urlsplit(found)
                if url.port != 0:  # reading the port validates it
                    yield place, url
            except ValueError:
                continue


def differs(part: str | None, offered: str) -> bool:
    """A part with $ may be a variable that the container's shell expands."""
    return part is not None and part != "" and "$" not in part and unquote(part) != offered


def mismatch(url: SplitResult, kind: str, store: Mapping[str, Any]) -> str:
    """What the URL needs and the platform's store lacks."""
    query, path = parse_qs(url.query), url.path.removeprefix("/")
    needs = {
        f"the port {url.port}": url.port not in (None, store["port"], store.get("grpc_port")),
        f"the scheme {url.scheme}": bool(UNSUPPORTED_SCHEMES.fullmatch(url.scheme)),
    }
    if kind in ("postgresql", "rabbitmq"):
        needs["a second user"] = differs(url.username, store["client_user"])
    if kind == "postgresql":
        needs[UNKNOWN_DATABASE] = all(differs(path, name) for name in store["databases"])
        needs["TLS"] = query.get("sslmode", [""])[0].startswith(("require", "verify"))
    elif kind == "rabbitmq":
        needs["a second virtual host"] = differs(path, store["client_vhost"])
    elif kind == "redis":
        needs["a user"] = url.password is not None and differs(url.username, "default")
        needs["a password other than that of --requirepass"] = differs(url.password, store["client_password"])
    return next((what for what, needed in needs.items() if needed), "")


def check_search_path(service: Service, place: str, url: SplitResult) -> None:
    query = parse_qs(url.query)
    is_handled = "pgbouncer" in query or service.settings.get("postgresql", {}).get("ignore_startup_parameters")
    if {"schema", "currentSchema", "options"} & set(query) and not is_handled:
        service.warn(
            f"sets a schema or options in its PostgreSQL URL ({place}), which PgBouncer may reject. "
            "See postgresql.ignore_startup_parameters in docs/run/stores.md."
        )


def check_stores(service: Service, stores: Mapping[str, Mapping[str, Any]]) -> None:
    kinds = {name.lower(): kind for kind, store in stores.items() for name in store["names"]}
    for place, url in addresses(service):
        kind = kinds.get(url.hostname or "")
        if kind == "postgresql":
            check_search_path(service, place, url)
        if not kind or not (need := mismatch(url, kind, stores[kind])):
            continue
        name = stores[kind]["names"][0]
        why, fix = f"{place} needs {need}, which the platform's {kind} does not offer.", f"{BY_HAND} address"
        if need == "TLS":
            fix += " with sslmode=disable (the host's proxy encrypts the connection)"
        elif need == UNKNOWN_DATABASE:
            why = f"{place} needs {need}."
            fix = f"Create the database with {setting(postgresql={'databases': [unquote(url.path[1:])]})}"
        if service.settings.get("stores", {}).get(name) == kind:
            service.warn(f"may not reach {name}. {why}")
        else:
            service.problem(
                "environment",
                why,
                f"{fix}, or run the container with {setting(stores={name: 'none'})}. If the service "
                f"does not use this address, confirm the platform's store with {setting(stores={name: kind})}.",
            )


def check_loopback(service: Service) -> None:
    """A browser or a service in the host's network reached these ports. The platform does not publish them."""
    published = {
        str(port.get("published")): name
        for name, other in service.project["services"].items()
        for port in other.get("ports", [])
    }
    own = {str(port["target"]) for port in service.get("ports", [])}
    for place, url in addresses(service):
        owner = published.get(str(url.port)) if url.port and url.hostname in LOOPBACK else None
        if owner and (owner != service.name or str(url.port) not in own):
            service.warn(
                f"expects {owner} at {url.hostname}:{url.port} ({place}), but host ports are not published. "
                "Use the service's name, or its route for a browser."
            )
        elif not owner and url.hostname in LOOPBACK and STORE_SCHEMES.fullmatch(url.scheme):
            service.warn(
                f"expects a data store at {url.hostname} ({place}), which is its own container. "
                "Use the name of the store's service."
            )

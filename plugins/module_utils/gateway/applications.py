# Apache License 2.0 (see LICENSE)
"""Adds the routes of the variable `applications` to the gateway's table. Pure functions."""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.applications.names import (
    NAME,
    NAME_RULE,
    own_route,
    prefixed,
)
from ansible_collections.sutazai.platform.plugins.module_utils.applications.routes import (
    EDGE_DEFAULTS,
    ROOT,
    route_settings,
)
from ansible_collections.sutazai.platform.plugins.module_utils.common.components import is_on
from ansible_collections.sutazai.platform.plugins.module_utils.gateway.model import (
    ActiveCheck,
    Consumer,
    Host,
    Route,
    Service,
    Share,
    Table,
    Tls,
    Upstream,
    within,
)
from ansible_collections.sutazai.platform.plugins.module_utils.gateway.routes import Problem, WrongTable, examine

UPSTREAM = "applications-fabio"
#: Kong can choose the same failed Fabio host for several attempts, until its health check ejects the host.
RETRIES = 8


@dataclass(frozen=True)
class Application:
    name: str
    #: The settings of each service in `routes`, with the edge's defaults.
    services: Mapping[str, Mapping[str, Any]]

    @property
    def own(self) -> list[str]:
        """The services that authenticate their clients themselves."""
        return [service for service, route in self.services.items() if route["authentication"] == "own"]

    @property
    def route(self) -> str:
        """The name that a consumer's `routes` can list."""
        return prefixed(self.name)

    @property
    def path(self) -> str:
        return f"{ROOT}/{self.name}"


def invalid(what: str, remedy: str, where: str = "applications") -> WrongTable:
    return WrongTable([Problem(what, where, remedy)], "applications")


def routed(applications: Any) -> list[Application]:
    """The applications that are not absent. Raises WrongTable."""
    if not isinstance(applications or [], (list, tuple)):
        raise invalid("applications is not a list.", "Use a list with one entry for each application.")
    found = []
    owners: dict[str, str] = {}
    for entry in applications or []:
        name = str(entry.get("name", "")) if isinstance(entry, Mapping) else ""
        if not NAME.fullmatch(name):
            raise invalid(f"{name!r} is not a valid name.", NAME_RULE)
        if entry.get("state") == "absent":
            continue
        routes, where = entry.get("routes") or {}, f"applications[{name}]"
        if not isinstance(routes, Mapping):
            raise invalid("routes is not a mapping.", "Use the names of the services as keys.", where)
        try:
            settings = {str(key): route_settings(str(key), value) for key, value in routes.items() if value}
        except ValueError as error:
            raise invalid("A route is invalid.", str(error), where) from None
        for service, route in settings.items():
            for host in route.get("hosts", ()):
                if host in owners:
                    raise invalid(f"The host name {host} is already in {owners[host]}.", "List each name once.", where)
                owners[host] = f"{where}.routes.{service}.hosts"
        found.append(Application(name, {key: {**EDGE_DEFAULTS, **settings[key]} for key in sorted(settings)}))
    return found


def routes_of(application: Application) -> list[Route]:
    """Two routes for each path, because only GET and HEAD may be repeated after they were sent."""
    routes = [Route(application.route, application.route, application.path)]
    for service in application.own:
        name = own_route(application.name, service)
        routes.append(Route(name, application.route, f"{application.path}/{service}", needs_key=False))
    return routes + [
        replace(each, name=f"get-{each.name}", methods=("GET", "HEAD"), repeatable=True, websockets=True)
        for each in routes
    ]


def fabio_port(host: Mapping[str, Any]) -> int:
    return int(host.get("fabio_port", 9999))


def service_of(application: Application, fabio: Mapping[str, Any]) -> Service:
    secure = is_on(fabio.get("fabio_tls_enabled", True))
    deadline = float(fabio.get("platform_model_deadline_seconds", 900))
    return Service(
        application.route,
        (Share(UPSTREAM, 1),),
        protocol="https" if secure else "http",
        idle_timeout_seconds=float(fabio.get("fabio_answer_timeout_seconds", deadline + 30)),
        retries=RETRIES,
        tls=Tls(f"{fabio.get('fabio_service', 'fabio')}.service.consul") if secure else None,
        active_check=ActiveCheck("/health", interval_seconds=2, timeout_seconds=1, unhealthy_after=2),
    )


def permitted(consumer: Consumer, table: Table, applications: Iterable[Application]) -> Consumer:
    """Applications do not enforce tenants, so a consumer with tenants gets only the applications that it lists."""
    if consumer.tenants and not consumer.routes:
        return replace(consumer, routes=tuple(route.name for route in table.routes))
    reading = (f"get-{each.route}" for each in applications if each.route in consumer.routes)
    return replace(consumer, routes=(*consumer.routes, *reading))


def service_conflicts(table: Table, application: Application) -> Iterable[Problem]:
    for service, settings in application.services.items():
        where = f"applications[{application.name}].routes.{service}"
        if settings["authentication"] == "login" and not table.consumers:
            what = "authentication is login, but gateway_routes has no consumers, so the service would be public."
            yield Problem(what, where, "Add a consumer with a key.")
        for host, route in itertools.product(settings["hosts"], table.routes):
            # A route with hosts takes precedence over the application's route and its authorization.
            covers = not route.exact and route.path in ("/", ROOT)
            if host in route.hosts or (covers and any(within(host, pattern) for pattern in route.hosts)):
                what = f"The host name {host} also matches the route {route.name} in gateway_routes."
                yield Problem(what, where, "Use another name, or change that route's hosts.")


def conflicts(table: Table, applications: Iterable[Application]) -> list[Problem]:
    problems: list[Problem] = []
    names = {*table.upstreams, *table.services, *(route.name for route in table.routes)}
    for application in applications:
        problems += service_conflicts(table, application)
        for name in sorted(names & {UPSTREAM, *(route.name for route in routes_of(application))}):
            what = f"The application {application.name} needs the name {name}."
            problems.append(Problem(what, "gateway_routes", f"Rename the entry {name}."))
        for route in table.routes:
            if f"{route.path}/".startswith(f"{application.path}/"):
                what = f"The path {route.path} belongs to the application {application.name}."
                problems.append(Problem(what, f"gateway_routes.routes[{route.name}].path", "Use another path."))
    return problems


def read(document: Any, applications: Any = None, fabio: Iterable[Mapping[str, Any]] = ()) -> Table:
    """`gateway_routes` with the applications' routes. `fabio` has the variables of each Fabio host. Raises WrongTable."""
    found = routed(applications)
    table, problems = examine(document, more_routes=[application.route for application in found])
    problems += conflicts(table, found)
    if problems:
        raise WrongTable(problems)
    return extended(table, found, list(fabio)) if found else table


def extended(table: Table, applications: Sequence[Application], fabio: Sequence[Mapping[str, Any]]) -> Table:
    if not fabio:
        raise invalid("The gateways reach applications through Fabio.", "Add hosts to the group fabio.")
    hosts = tuple(Host(str(host.get("fabio_address") or host["platform_address"]), fabio_port(host)) for host in fabio)
    return Table(
        {**table.upstreams, UPSTREAM: Upstream(UPSTREAM, hosts)},
        {**table.services, **{each.route: service_of(each, fabio[0]) for each in applications}},
        (*table.routes, *(route for each in applications for route in routes_of(each))),
        tuple(permitted(consumer, table, applications) for consumer in table.consumers),
    )

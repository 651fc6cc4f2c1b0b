# Apache License 2.0 (see LICENSE)
"""Reads and checks the gateway's table of upstreams, services and routes, as the inventory has it. Pure functions."""

from __future__ import annotations

import hashlib
import itertools
import math
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.common.problems import nearest
from ansible_collections.sutazai.platform.plugins.module_utils.gateway.model import (
    HIGHEST_WEIGHT,
    METHODS,
    PERIOD_SECONDS,
    ActiveCheck,
    Consumer,
    Host,
    PassiveCheck,
    RateLimit,
    Route,
    Service,
    Share,
    Table,
    Tls,
    Upstream,
    is_address,
    same_match,
)

#: Where the table is set, for messages.
VARIABLE = "gateway_routes"
#: Services and upstreams name clusters, files and Kong's upstreams, which have to be host names.
NAME = re.compile(r"^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$")
LABEL = r"[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?"
#: A last part of digits makes an address of it, for Kong and for resolvers.
HOST_NAME = re.compile(rf"^(?!(.*\.)?[0-9]+$)(?=.{{1,253}}$){LABEL}(\.{LABEL})*$")
WILDCARD = re.compile(rf"^\*\.{LABEL}(\.{LABEL})*$")
#: No percent signs: engines differ in when they decode them. No empty segments: both engines merge slashes before they match.
PATH = re.compile(r"^/([A-Za-z0-9._~-]+(/[A-Za-z0-9._~-]+)*/?)?$")
HEADER = re.compile(r"^[A-Za-z0-9-]+$")
#: What a header can have as it is, and the Base64 of anything. 32 hexadecimal digits are 128 bits.
KEY = re.compile(r"^[A-Za-z0-9._~+/=-]+$")
SHORTEST_KEY = 32
#: What tokens are signed with. No quotes, so that the load balancers' configuration can have an issuer's name as it is.
PUBLIC_KEY = re.compile(r"-----BEGIN (PUBLIC KEY|CERTIFICATE)-----\n.+\n-----END \1-----\s*", re.DOTALL)
CLAIM = re.compile(r"^[A-Za-z0-9._~:/?&=+@-]+$")
TENANTS = re.compile(r"^(\d{1,10})(?:-(\d{1,10}))?$")
#: PostgreSQL's INT, which agent_data has for tenants.
LARGEST_TENANT = 2**31 - 1
#: The signed identity lists the tenants, and must fit into the space that HAProxy reserves (tune.maxrewrite).
LONGEST_TENANTS = 2000
#: Kong's limit for the interval of checks.
LONGEST_SECONDS = 65535


@dataclass(frozen=True)
class Problem:
    """One thing that is wrong: `what` and `remedy` are sentences, `where` is the place in the table."""

    what: str
    where: str
    remedy: str

    def __str__(self) -> str:
        return f"{self.what} ({self.where}) {self.remedy}"


class WrongTable(Exception):
    """The table can't be used. All that is wrong with it is in `problems`."""

    def __init__(self, problems: list[Problem], variable: str = VARIABLE) -> None:
        self.problems = problems
        super().__init__(f"{variable} is invalid:\n" + "\n".join(f"- {problem}" for problem in problems))


def read(table: Any, where: str = VARIABLE) -> Table:
    """The table as objects. Raises WrongTable with everything that is wrong."""
    found, problems = examine(table, where)
    if problems:
        raise WrongTable(problems)
    return found


def examine(table: Any, where: str = VARIABLE, more_routes: Iterable[str] = ()) -> tuple[Table, list[Problem]]:
    """What could be read of the table, and everything that is wrong with it. Consumers may also list `more_routes`."""
    reader = Reader()
    entry = reader.mapping(table, where, "gateway_routes", required=("upstreams", "services", "routes"))
    upstreams = {each.name: each for each in reader.several(entry, "upstreams", where, reader.upstream)}
    services = {each.name: each for each in reader.several(entry, "services", where, reader.service)}
    routes = tuple(reader.several(entry, "routes", where, reader.route))
    reader.reject_empty(entry, "consumers", where, "disable authentication")
    consumers = tuple(reader.several(entry, "consumers", where, reader.consumer))
    found = Table(upstreams, services, routes, consumers)
    reader.problems += [
        *unknown_upstreams(found, reader.names["upstreams"], where),
        *idle_services(found, where),
        *unknown_services(found, reader.names["services"], where),
        *ambiguous_routes(found, where),
        *consumers_for_nothing(found, {*reader.names["routes"], *more_routes}, where),
        *shared_keys(found, where),
        *shared_issuers(found, where),
        *shared_tenants(found, where),
        *limits_by_removed_keys(found, where),
    ]
    if "routes" in entry and isinstance(entry["routes"], list) and not entry["routes"]:
        reader.say("No routes are defined.", f"{where}.routes", "Define at least one route.")
    return found, reader.problems


# Rules about the whole table ---------------------------------------------------------------------


def unknown_upstreams(table: Table, names: set[str], where: str) -> Iterator[Problem]:
    for service in table.services.values():
        for share in service.shares:
            if share.upstream not in names:
                routes = [route.name for route in table.routes if route.service == service.name]
                through = f" (used by the route {', '.join(routes)})" if routes else ""
                yield Problem(
                    f"The service {service.name}{through} refers to the undefined upstream {share.upstream}.",
                    f"{where}.services[{service.name}].upstreams",
                    _meant(share.upstream, names, "upstreams"),
                )


def unknown_services(table: Table, names: set[str], where: str) -> Iterator[Problem]:
    for route in table.routes:
        if route.service and route.service not in names:
            yield Problem(
                f"The route {route.name} refers to the undefined service {route.service}.",
                f"{where}.routes[{route.name}].service",
                _meant(route.service, names, "services"),
            )


def idle_services(table: Table, where: str) -> Iterator[Problem]:
    """Services that no host would serve."""
    for service in table.services.values():
        place = f"{where}.services[{service.name}].upstreams"
        if service.shares and not any(share.weight for share in service.shares):
            yield Problem(
                f"All upstreams of the service {service.name} have weight 0, so no upstream would get its requests.",
                place,
                "Give at least one of its upstreams a weight above 0.",
            )
        for share in service.shares:
            upstream = table.upstreams.get(share.upstream)
            if not share.weight or upstream is None or any(host.weight for host in upstream.hosts):
                continue
            why = "whose hosts all have weight 0" if upstream.hosts else "which has no hosts"
            yield Problem(
                f"The service {service.name} sends requests to the upstream {upstream.name}, {why}.",
                f"{where}.upstreams[{upstream.name}].hosts",
                f"Add a host with a weight above 0 to the upstream, or set the weight of {upstream.name} to 0 in the service {service.name}.",
            )


def ambiguous_routes(table: Table, where: str) -> Iterator[Problem]:
    alike: dict[tuple[str, bool], list[Route]] = {}
    for route in table.routes:
        alike.setdefault((route.path, route.exact), []).append(route)
    for routes in alike.values():
        for one, other in itertools.combinations(routes, 2):
            if same_match(one, other):
                yield Problem(
                    f"The routes {one.name} and {other.name} match the same requests: {_common(one, other)}.",
                    f"{where}.routes",
                    "Remove one route, or give them different hosts, paths or methods. A route that lists methods "
                    "takes precedence over a route that lists none.",
                )


def consumers_for_nothing(table: Table, names: set[str], where: str) -> Iterator[Problem]:
    for consumer in table.consumers:
        for route in consumer.routes:
            if route not in names:
                yield Problem(
                    f"The consumer {consumer.name} refers to the undefined route {route}.",
                    f"{where}.consumers[{consumer.name}].routes",
                    _meant(route, names, "routes"),
                )


def shared_keys(table: Table, where: str) -> Iterator[Problem]:
    """Whose request it is couldn't be told."""
    owners: dict[str, str] = {}
    for consumer in table.consumers:
        for digest in consumer.digests:
            other = owners.setdefault(digest, consumer.name)
            if other != consumer.name or consumer.digests.count(digest) > 1:
                yield Problem(
                    f"The consumer {consumer.name} lists the same key twice."
                    if other == consumer.name
                    else f"The consumers {other} and {consumer.name} have the same key.",
                    f"{where}.consumers[{consumer.name}].keys",
                    "Use unique keys. Generate a key with openssl rand -hex 32.",
                )
                break


def shared_issuers(table: Table, where: str) -> Iterator[Problem]:
    """Whose a token is couldn't be told."""
    owners: dict[tuple[str, str], str] = {}
    for consumer in table.consumers:
        if consumer.tokens and (other := owners.setdefault(consumer.tokens, consumer.name)) != consumer.name:
            yield Problem(
                f"The consumers {other} and {consumer.name} have the same issuer and audience.",
                f"{where}.consumers[{consumer.name}].issuer",
                "Give each consumer a different audience.",
            )


def shared_tenants(table: Table, where: str) -> Iterator[Problem]:
    ranges = sorted((first, last, consumer.name) for consumer in table.consumers for first, last in consumer.tenants)
    for (_first, last, one), (next_first, _last, other) in itertools.pairwise(ranges):
        if next_first <= last:
            who = f"to both {one} and {other}" if one != other else f"to {one} twice"
            yield Problem(
                f"Tenant {next_first} is assigned {who}.",
                f"{where}.consumers[{other}].tenants",
                "Assign each tenant to one consumer only. If a tenant needs several API keys, add them to that "
                "consumer.",
            )


def limits_by_removed_keys(table: Table, where: str) -> Iterator[Problem]:
    for route in table.routes if table.consumers else ():
        if route.rate_limit and route.rate_limit.header.lower() in ("x-api-key", "authorization"):
            yield Problem(
                f"The route {route.name} is rate-limited by {route.rate_limit.header}, but the load balancers remove that header when consumers are defined.",
                f"{where}.routes[{route.name}].rate_limit.header",
                "Set requests_per_minute on the consumers instead.",
            )


def _common(one: Route, other: Route) -> str:
    hosts = [host for host in one.hosts if host in other.hosts]
    methods = [method for method in one.methods if method in other.methods]
    kind = "exactly" if one.exact else "and below"
    path = f"the path {one.path} {kind}" if one.exact or one.path != "/" else "every path"
    return f"{', '.join(methods) or 'any method'}, {', '.join(hosts) or 'any host'}, {path}"


def _meant(name: str, names: set[str], kind: str) -> str:
    meant = nearest(name, names)
    if meant:
        return f"Did you mean {meant}?"
    return f"Define it, or use one of: {', '.join(sorted(names))}." if names else f"Define it under {kind}."


# Reading -----------------------------------------------------------------------------------------


KEYS: dict[str, tuple[str, ...]] = {
    "gateway_routes": ("upstreams", "services", "routes", "consumers"),
    "consumer": ("name", "keys", "issuer", "tenants", "routes", "requests_per_minute"),
    "issuer": ("name", "audience", "public_keys"),
    "upstream": ("name", "hosts"),
    "host": ("address", "port", "weight"),
    "service": (
        "name",
        "upstreams",
        "protocol",
        "balance",
        "connect_timeout_seconds",
        "idle_timeout_seconds",
        "retries",
        "tls",
        "active_check",
        "passive_check",
        "chunked_requests",
    ),
    "upstream of a service": ("name", "weight"),
    "tls": ("server_name", "verify"),
    "active_check": ("path", "interval_seconds", "timeout_seconds", "healthy_after", "unhealthy_after", "statuses"),
    "passive_check": ("failures", "ejection_seconds"),
    "route": ("name", "service", "path", "path_match", "hosts", "methods", "strip_path", "repeatable", "rate_limit"),
    "rate_limit": ("requests", "per", "by", "header"),
}


class Reader:
    """Reads parts of the table and notes what is wrong. What is wrong is read as its default, so that the rest can be looked at."""

    def __init__(self) -> None:
        self.problems: list[Problem] = []
        #: All names that are there, of what couldn't be read too: whatever refers to them isn't wrong.
        self.names: dict[str, set[str]] = {"upstreams": set(), "services": set(), "routes": set(), "consumers": set()}

    def say(self, what: str, where: str, remedy: str) -> None:
        self.problems.append(Problem(what, where, remedy))

    # Parts

    def upstream(self, value: Any, where: str) -> Upstream | None:
        entry = self.mapping(value, where, "upstream", required=("name", "hosts"))
        name, hosts = self.name(entry, where), []
        for number, each in enumerate(self.sequence(entry, "hosts", where)):
            place = f"{where}.hosts[{number}]"
            part = self.mapping(each, place, "host", required=("address", "port"))
            if not part:
                continue
            host = Host(
                self.address(part, place),
                self.whole(part, "port", place, 0, 1, 65535) if "port" in part else 0,
                self.whole(part, "weight", place, 1, 0, HIGHEST_WEIGHT),
            )
            if any((host.address, host.port) == (other.address, other.port) for other in hosts):
                self.say(
                    f"The host {host.target} is listed twice.",
                    place,
                    "List it once. To send it more requests, raise its weight.",
                )
            hosts.append(host)
        return Upstream(name, tuple(hosts)) if name else None

    def service(self, value: Any, where: str) -> Service | None:
        entry = self.mapping(value, where, "service", required=("name", "upstreams"))
        name, shares = self.name(entry, where), []
        for number, each in enumerate(self.sequence(entry, "upstreams", where)):
            place = f"{where}.upstreams[{number}]"
            part = self.mapping(each, place, "upstream of a service", required=("name",))
            if "name" not in part:
                continue
            share = Share(str(part["name"]), self.whole(part, "weight", place, 100, 0, HIGHEST_WEIGHT))
            if any(share.upstream == other.upstream for other in shares):
                self.say(f"The upstream {share.upstream} is listed twice.", place, "List it once, with its weight.")
            shares.append(share)
        if isinstance(entry.get("upstreams"), list) and not entry["upstreams"]:
            self.say(f"The service {name} has no upstreams.", f"{where}.upstreams", "Add at least one upstream.")
        protocol = self.choice(entry, "protocol", where, ("http", "https"))
        active = self.active_check(entry, where)
        return (
            Service(
                name,
                tuple(shares),
                protocol,
                self.choice(entry, "balance", where, ("round_robin", "least_requests")),
                self.seconds(entry, "connect_timeout_seconds", where, Service.connect_timeout_seconds),
                self.seconds(entry, "idle_timeout_seconds", where, Service.idle_timeout_seconds),
                self.whole(entry, "retries", where, Service.retries, 0, 10),
                self.tls(entry, where, protocol),
                active,
                self.passive_check(entry, where),
                self.boolean(entry, "chunked_requests", where, False),
            )
            if name
            else None
        )

    def tls(self, service: dict, where: str, protocol: str) -> Tls | None:
        place = f"{where}.tls"
        if protocol != "https":
            if service.get("tls") is not None:
                self.say(
                    "tls is set, but the service uses plain HTTP, so tls would be ignored.",
                    place,
                    "Set protocol to https, or remove tls.",
                )
            return None
        entry = self.mapping(service.get("tls") or {}, place, "tls")
        verify = self.boolean(entry, "verify", place, True)
        name = str(entry.get("server_name") or "")
        if name and not HOST_NAME.fullmatch(name):
            self.say(
                f"server_name is {name!r}, which is not a valid host name.",
                f"{place}.server_name",
                "Use a name from the upstream hosts' certificates, such as agents.service.consul.",
            )
        elif not name and verify:
            self.say(
                "Certificate verification is enabled, but tls.server_name is not set.",
                place,
                "Set tls.server_name. On a fully trusted network, you can set tls.verify to false instead.",
            )
        return Tls(name, verify)

    def active_check(self, service: dict, where: str) -> ActiveCheck | None:
        if service.get("active_check") is None:
            return None
        place = f"{where}.active_check"
        entry = self.mapping(service["active_check"], place, "active_check", required=("path",))
        statuses = [
            self.number(status, f"{place}.statuses[{number}]", 200, 100, 599, whole=True)
            for number, status in enumerate(self.sequence(entry, "statuses", place, [200]))
        ]
        if not statuses:
            self.say("statuses is empty.", f"{place}.statuses", "List at least one healthy HTTP status, such as 200.")
        check = ActiveCheck(
            self.path(entry, place),
            self.seconds(entry, "interval_seconds", place, ActiveCheck.interval_seconds),
            self.seconds(entry, "timeout_seconds", place, ActiveCheck.timeout_seconds),
            self.whole(entry, "healthy_after", place, ActiveCheck.healthy_after, 1, 100),
            self.whole(entry, "unhealthy_after", place, ActiveCheck.unhealthy_after, 1, 100),
            tuple(int(status) for status in statuses),
        )
        if check.timeout_seconds > check.interval_seconds:
            self.say(
                f"The health check timeout ({check.timeout_seconds:g} s) is longer than its interval ({check.interval_seconds:g} s).",
                f"{place}.timeout_seconds",
                "Set timeout_seconds to interval_seconds or less.",
            )
        return check

    def passive_check(self, service: dict, where: str) -> PassiveCheck | None:
        if service.get("passive_check") is None:
            return None
        place = f"{where}.passive_check"
        entry = self.mapping(service["passive_check"], place, "passive_check")
        if service.get("active_check") is None:
            self.say(
                "passive_check is set without active_check, so an ejected host would never return.",
                place,
                "Add an active_check. Kong restores an ejected host only after an active check passes.",
            )
        return PassiveCheck(
            self.whole(entry, "failures", place, PassiveCheck.failures, 1, 255),
            self.seconds(entry, "ejection_seconds", place, PassiveCheck.ejection_seconds),
        )

    def route(self, value: Any, where: str) -> Route | None:
        entry = self.mapping(value, where, "route", required=("name", "service"))
        name = self.name(entry, where)
        for key, meaning in (("path", "every path"), ("hosts", "any host"), ("methods", "any method")):
            self.reject_empty(entry, key, where, f"match {meaning}")
        exact = self.choice(entry, "path_match", where, ("prefix", "exact")) == "exact"
        path = self.path(entry, where)
        if not exact and path != "/" and path.endswith("/"):
            self.say(
                f"The prefix {path} ends with a slash.",
                f"{where}.path",
                f"Write {path.rstrip('/')}, which matches {path.rstrip('/')} and everything below it.",
            )
        strip = self.boolean(entry, "strip_path", where, False)
        methods = []
        for number, each in enumerate(self.sequence(entry, "methods", where, [])):
            method = str(each)
            if method not in METHODS:
                remedy = (
                    f"Write {method.upper()}." if method.upper() in METHODS else f"Use one of {', '.join(METHODS)}."
                )
                self.say(f"The method {method!r} is unknown.", f"{where}.methods[{number}]", remedy)
            methods.append(method)
        return (
            Route(
                name,
                str(entry.get("service") or ""),
                path,
                exact,
                self.route_hosts(entry, where),
                tuple(dict.fromkeys(methods)),
                strip,
                self.boolean(entry, "repeatable", where, False),
                self.rate_limit(entry, where),
            )
            if name
            else None
        )

    def consumer(self, value: Any, where: str) -> Consumer | None:
        entry = self.mapping(value, where, "consumer", required=("name", "keys"))
        name, digests = self.name(entry, where), []
        self.reject_empty(entry, "tenants", where, "allow all tenants")
        self.reject_empty(entry, "routes", where, "allow all routes")
        self.reject_empty(entry, "requests_per_minute", where, "allow any number of requests")
        if "issuer" in entry and entry.get("keys") == []:
            self.say(
                f"The consumer {name} has an issuer but no key.",
                f"{where}.keys",
                "Add a key, because a valid JWT is treated as the first key. Generate one with openssl rand -hex 32.",
            )
        for number, each in enumerate(self.sequence(entry, "keys", where)):
            key = str(each)
            if len(key) < SHORTEST_KEY or not KEY.fullmatch(key):
                # The key itself is a secret, also one that is wrong.
                self.say(
                    f"Key number {number + 1} of {name} is too short ({len(key)} characters)."
                    if len(key) < SHORTEST_KEY
                    else f"Key number {number + 1} of {name} contains characters other than letters, digits and . _ ~ + / = -.",
                    f"{where}.keys[{number}]",
                    f"Use a random key of at least {SHORTEST_KEY} characters. Generate one with openssl rand -hex 32.",
                )
                continue
            digests.append(hashlib.sha256(key.encode()).hexdigest())
        routes = tuple(str(route) for route in self.sequence(entry, "routes", where))
        limit = self.whole(entry, "requests_per_minute", where, 0, 1, 10**9)
        tokens = self.issuer(entry, where) if "issuer" in entry else ()
        return Consumer(name, tuple(digests), self.tenants(entry, where), routes, limit, tokens) if name else None

    def issuer(self, consumer: dict, where: str) -> tuple[str, str] | tuple[()]:
        place = f"{where}.issuer"
        entry = self.mapping(consumer["issuer"], place, "issuer", required=("name", "audience", "public_keys"))
        name, audience = (str(entry.get(claim) or "") for claim in ("name", "audience"))
        for claim, value in (("name", name), ("audience", audience)):
            if value and not CLAIM.fullmatch(value):
                self.say(
                    f"{claim} is {value!r}, which contains characters that are not allowed in a URL.",
                    f"{place}.{claim}",
                    f"Use the value of the JWT claim {'iss' if claim == 'name' else 'aud'}.",
                )
        keys = self.sequence(entry, "public_keys", place)
        if isinstance(entry.get("public_keys"), list) and not keys:
            self.say(
                f"The issuer {name} has no public keys.",
                f"{place}.public_keys",
                "Add the public keys that verify its tokens.",
            )
        for number, key in enumerate(keys):
            if not PUBLIC_KEY.fullmatch(str(key)):
                # It might be a private one.
                self.say(
                    f"Key number {number + 1} of the issuer {name} is not a public key in PEM format.",
                    f"{place}.public_keys[{number}]",
                    "Use a PUBLIC KEY or CERTIFICATE block, including the BEGIN and END lines.",
                )
        return (name, audience) if name and audience else ()

    def tenants(self, consumer: dict, where: str) -> tuple[tuple[int, int], ...]:
        found, listed = [], self.sequence(consumer, "tenants", where)
        if (length := len(",".join(map(str, listed)))) > LONGEST_TENANTS:
            self.say(
                f"The list of tenants has {length} characters with commas, but the limit is {LONGEST_TENANTS}.",
                f"{where}.tenants",
                "Use ranges such as '100-199', or split the consumer.",
            )
        for number, each in enumerate(listed):
            match = TENANTS.fullmatch(str(each))
            first, last = (int(match[1]), int(match[2] or match[1])) if match else (0, 0)
            if not 1 <= first <= last <= LARGEST_TENANT:
                self.say(
                    f"{_shown(each)} is not a valid tenant ID or range.",
                    f"{where}.tenants[{number}]",
                    f"Use IDs from 1 to {LARGEST_TENANT}, such as 42 or '100-199'.",
                )
                continue
            found.append((first, last))
        return tuple(sorted(found))

    def route_hosts(self, route: dict, where: str) -> tuple[str, ...]:
        hosts = []
        for number, each in enumerate(self.sequence(route, "hosts", where, [])):
            host = str(each).lower()
            if not (HOST_NAME.fullmatch(host) or WILDCARD.fullmatch(host)):
                self.say(
                    f"{each!r} is not a valid host name or wildcard.",
                    f"{where}.hosts[{number}]",
                    "Use a host name or a wildcard such as *.example.org. Omit hosts to match any host.",
                )
            hosts.append(host)
        if len(hosts) > 1 and any(host.startswith("*") for host in hosts):
            self.say(
                "The route combines a wildcard with other hosts.",
                f"{where}.hosts",
                "Define a separate route for each wildcard. Otherwise route precedence would differ between Kong and Envoy.",
            )
        return tuple(dict.fromkeys(hosts))

    def rate_limit(self, route: dict, where: str) -> RateLimit | None:
        if route.get("rate_limit") is None:
            return None
        place = f"{where}.rate_limit"
        entry = self.mapping(route["rate_limit"], place, "rate_limit", required=("requests",))
        requests = entry.get("requests", 1)
        if _number(requests) == 0:
            self.say(
                "A rate limit of 0 would reject every request.",
                f"{place}.requests",
                "Set requests to 1 or more. Remove rate_limit to allow all requests, or remove the route to allow none.",
            )
            requests = 1
        requests = self.number(requests, f"{place}.requests", 1, 1, 10**9, whole=True)
        by = self.choice(entry, "by", place, ("client", "route", "header"))
        header = str(entry.get("header") or "")
        if by == "header" and not HEADER.fullmatch(header):
            self.say(
                "The rate limit is by header, but header is not set."
                if not header
                else f"{header!r} is not a valid header name.",
                f"{place}.header",
                "Set header to a name such as X-Tenant-Id. Requests without the header are counted by the client's address.",
            )
        elif by != "header" and header:
            self.say(
                f"header is set, but the rate limit is by {by}, so header would be ignored.",
                f"{place}.header",
                "Set by to header, or remove header.",
            )
        return RateLimit(int(requests), self.choice(entry, "per", place, tuple(PERIOD_SECONDS)), by, header)

    # Values

    def several(self, entry: dict, key: str, where: str, read_one: Any) -> list[Any]:
        """The entries of a list, called by their names. One name stands for one entry."""
        found, seen = [], self.names[key]
        for number, value in enumerate(self.sequence(entry, key, where)):
            name = str(value["name"]) if isinstance(value, dict) and value.get("name") else ""
            place = f"{where}.{key}[{name or number}]"
            if name and name in seen:
                self.say(f"{name} is defined twice.", place, "Rename or remove one of the entries.")
                continue
            seen.add(name)
            one = read_one(value, place)
            if one is not None:
                found.append(one)
        seen.discard("")
        return found

    def mapping(self, value: Any, where: str, kind: str, required: tuple[str, ...] = ()) -> dict:
        if not isinstance(value, dict):
            self.say(
                f"Expected a mapping, but got {_shown(value)}.",
                where,
                f"Use a mapping with the keys {', '.join(KEYS[kind])}.",
            )
            return {}
        for key in value:
            if key not in KEYS[kind]:
                meant = nearest(str(key), KEYS[kind], cutoff=0.6)
                self.say(
                    f"The key {key} is unknown and would be ignored.",
                    where,
                    f"Did you mean {meant}?" if meant else f"Valid keys: {', '.join(KEYS[kind])}.",
                )
        for key in required:
            if value.get(key) in (None, ""):
                self.say(f"{key} is missing.", where, f"Set {key}.")
        return value

    def reject_empty(self, entry: dict, key: str, where: str, meaning: str) -> None:
        """For keys whose absence means "everything". A template that yields nothing must not have that effect."""
        if key in entry and entry[key] in (None, "", [], ()):
            self.say(f"{key} is empty.", f"{where}.{key}", f"Set a value. To {meaning}, remove the key {key}.")

    def sequence(self, entry: dict, key: str, where: str, default: Any = None) -> list:
        value = entry.get(key)
        if value is None:
            return default or []
        if not isinstance(value, (list, tuple)):
            self.say(f"{key} is {_shown(value)}, which is not a list.", f"{where}.{key}", "Use a list.")
            return default or []
        return list(value)

    def name(self, entry: dict, where: str) -> str:
        name = str(entry.get("name") or "")
        if name and not NAME.fullmatch(name):
            self.say(
                f"{name!r} is not a valid name.",
                where,
                "Use up to 63 lower-case letters, digits and hyphens, such as agents-blue.",
            )
        return name

    def address(self, entry: dict, where: str) -> str:
        address = str(entry.get("address") or "")
        if address and not (is_address(address) or HOST_NAME.fullmatch(address)):
            self.say(
                f"{address!r} is neither an IP address nor a host name.",
                f"{where}.address",
                "Specify only the address, and set the port with the key port.",
            )
        return address

    def path(self, entry: dict, where: str) -> str:
        path = str(entry.get("path") or "/")
        if not PATH.fullmatch(path) or "/../" in f"{path}/" or "/./" in f"{path}/":
            self.say(
                f"{path!r} is not a valid literal path.",
                f"{where}.path",
                "Start with a slash and use letters, digits, -, ., _, ~ and single slashes.",
            )
            return "/"
        return path

    def choice(self, entry: dict, key: str, where: str, choices: tuple[str, ...]) -> str:
        """The first choice is the default."""
        value = entry.get(key)
        if value is None:
            return choices[0]
        if value not in choices:
            self.say(f"{key} is {_shown(value)}.", f"{where}.{key}", f"Use one of {', '.join(choices)}.")
            return choices[0]
        return str(value)

    def boolean(self, entry: dict, key: str, where: str, default: bool) -> bool:
        value = entry.get(key)
        if value is None:
            return default
        if not isinstance(value, bool):
            self.say(f"{key} is {_shown(value)}.", f"{where}.{key}", "Use true or false.")
            return default
        return value

    def seconds(self, entry: dict, key: str, where: str, default: float) -> float:
        """Unit and meaning are in the key's name, so it is a number."""
        value = entry.get(key)
        if value is None:
            return default
        number = _number(value)
        if number is None or not 0.001 <= number <= LONGEST_SECONDS:
            self.say(
                f"{key} is {_shown(value)}, which is not a valid duration in seconds.",
                f"{where}.{key}",
                f"Use a number above 0 and up to {LONGEST_SECONDS} without a unit, such as {default:g}.",
            )
            return default
        return number

    def whole(self, entry: dict, key: str, where: str, default: int, lowest: int, highest: int) -> int:
        value = entry.get(key)
        return default if value is None else int(self.number(value, f"{where}.{key}", default, lowest, highest, True))

    def number(self, value: Any, where: str, default: float, lowest: int, highest: int, whole: bool = False) -> float:
        number = _number(value)
        if number is None or not lowest <= number <= highest or (whole and number != int(number)):
            key = re.sub(r"\[\d+\]$", "", where).rsplit(".", 1)[-1]
            self.say(
                f"{key} is {_shown(value)}.",
                where,
                f"Use a {'whole ' if whole else ''}number from {lowest} to {highest}.",
            )
            return default
        return number


def _number(value: Any) -> float | None:
    """A number; of text too, because that is what comes from the command line."""
    if isinstance(value, bool) or not isinstance(value, (int, float, str)):
        return None
    if isinstance(value, str) and not re.fullmatch(r"-?\d+(\.\d+)?", value):
        return None
    number = float(value)
    return number if math.isfinite(number) else None


def _shown(value: Any) -> str:
    if isinstance(value, dict):
        return "a mapping"
    if isinstance(value, (list, tuple)):
        return "a list"
    return "nothing" if value is None else repr(str(value) if isinstance(value, str) else value)

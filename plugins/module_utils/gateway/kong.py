# Apache License 2.0 (see LICENSE)
"""The gateway's table as Kong's declarative configuration (3.x, without a database). Pure functions.

Kong splits requests between the targets of one upstream only. So each service becomes one upstream, which has the hosts of all upstreams
of the service as targets, with weights that give each upstream its share.
"""

from __future__ import annotations

import math
import re
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.gateway.model import (
    HIGHEST_WEIGHT,
    KEY_HEADER,
    METHODS,
    Consumer,
    RateLimit,
    Route,
    Service,
    Table,
)

FORMAT_VERSION = "3.0"
REQUEST_ID = "X-Request-ID"
ALGORITHMS = {"round_robin": "round-robin", "least_requests": "least-connections"}
PORTS = {"http": 80, "https": 443}
#: What a host that fails answers, or a proxy in front of it. Not 500: that is the answer of a program that works.
FAILURES = [502, 503, 504]
#: Kong takes 255 and then answers nothing of the service until it is restarted.
MOST_FAILURES = 254
#: Good answers in a row with which requests bring a host back. With few of them, those that were under way when it was taken out would.
SUCCESSES = 10
#: Removes the key's digest, and keeps the load balancers' spelling of Upgrade, which selects Fabio's general proxy.
LAST_STEP = (
    f"kong.service.request.clear_header('{KEY_HEADER}') "
    "if ngx.var.upstream_upgrade == 'websocket' then ngx.var.upstream_upgrade = ngx.var.http_upgrade end"
)


def render(
    table: Table, gateways: int = 1, traces_url: str = "", service_name: str = "kong", traces_login: str = ""
) -> dict[str, Any]:
    """The configuration. `gateways`: how many share the rate limits; `traces_url`: OTLP over HTTP, empty for none;
    `traces_login`: the variable of Kong's environment with the header that logs in there, as no secret belongs into this file."""
    ordered = table.in_order()
    ranks = {route.name: rank for rank, route in enumerate(reversed(ordered))}
    services = sorted(table.services.values(), key=lambda service: service.name)
    # A route cannot turn off a global plugin. If one route needs no key, each other route gets the plugin instead.
    global_keys = bool(table.consumers) and all(route.needs_key for route in ordered)
    return {
        "_format_version": FORMAT_VERSION,
        "services": [
            {
                **service_of(service),
                "routes": [
                    entry
                    for route in ordered
                    if route.service == service.name
                    for entry in with_other_methods(
                        route, route_of(route, service, ranks[route.name], gateways, table.consumers, global_keys)
                    )
                ],
            }
            for service in services
        ],
        "upstreams": [upstream_of(service, table) for service in services],
        "plugins": [*plugins(traces_url, service_name, traces_login), *([key_auth()] if global_keys else [])],
        **({"consumers": [consumer_of(consumer, table) for consumer in table.consumers]} if table.consumers else {}),
    }


def key_auth() -> dict[str, Any]:
    """Returns the plugin that checks keys, but not in URLs, which are logged. hide_credentials would re-encode the query."""
    config = {"key_names": [KEY_HEADER], "key_in_query": False, "key_in_body": False, "hide_credentials": False}
    return {"name": "key-auth", "config": config}


def consumer_of(consumer: Consumer, table: Table) -> dict[str, Any]:
    """A group for each route that it may use. The service is told of `custom_id` by the header X-Consumer-Custom-ID."""
    return {
        "username": consumer.name,
        "custom_id": consumer.told,
        "keyauth_credentials": [{"key": digest} for digest in consumer.digests],
        "acls": [{"group": route.name} for route in table.in_order() if consumer.may(route.name)],
    }


def milliseconds(seconds: float) -> int:
    return max(1, round(seconds * 1000))


def plain(seconds: float) -> float:
    """Whole seconds as such: tools around Kong take nothing else for a check's times, though Kong does."""
    return int(seconds) if seconds == int(seconds) else seconds


def service_of(service: Service) -> dict[str, Any]:
    entry = {
        "name": service.name,
        "protocol": service.protocol,
        "host": upstream_name(service),
        "port": PORTS[service.protocol],  # of no account: targets have their own
        "retries": service.retries,
        "connect_timeout": milliseconds(service.connect_timeout_seconds),
        "write_timeout": milliseconds(service.idle_timeout_seconds),
        "read_timeout": milliseconds(service.idle_timeout_seconds),
    }
    if service.tls:
        # Against the certificates that kong.conf names, because those in here would have to be given in full.
        entry["tls_verify"] = service.tls.verify
    return entry


def route_of(
    route: Route, service: Service, rank: int, gateways: int, consumers: tuple[Consumer, ...], global_keys: bool
) -> dict[str, Any]:
    """Every route has methods and its path as an expression: only then is it regex_priority alone that decides between the routes of
    a kind of host (names before wildcards before any, as in the table). Otherwise a route with methods stands before a longer path.
    """
    entry: dict[str, Any] = {
        "name": route.name,
        "protocols": ["http", "https"],
        "methods": list(route.methods or METHODS),
        "paths": [path_of(route)],
        "regex_priority": rank,
        "strip_path": route.strip_path,
        # The name that is verified is the one that is asked for, and then it can't be the client's.
        "preserve_host": not (service.tls and service.tls.server_name),
        "response_buffering": False,  # answers of models come in pieces, over minutes
    }
    if route.hosts:
        entry["hosts"] = list(route.hosts)
    plugins_of_route = [rate_limiting(route.rate_limit, gateways)] if route.rate_limit else []
    if consumers and route.needs_key and not global_keys:
        plugins_of_route.append(key_auth())
    if route.needs_key and any(not consumer.may(route.name) for consumer in consumers):
        plugins_of_route.append({"name": "acl", "config": {"allow": [route.name], "hide_groups_header": True}})
    if plugins_of_route:
        entry["plugins"] = plugins_of_route
    return entry


def with_other_methods(route: Route, entry: dict[str, Any]) -> list[dict[str, Any]]:
    """Adds a copy without methods to a route for all methods. Kong prefers the original, so the copy gets only others, such as WebDAV's."""
    copy = {key: value for key, value in entry.items() if key != "methods"} | {"name": f"{route.name}.other-methods"}
    return [entry] if route.methods else [entry, copy]


def path_of(route: Route) -> str:
    path = re.escape(route.path).replace(r"\-", "-").replace(r"\~", "~").replace(r"\/", "/")
    if route.exact:
        return f"~{path}$"
    return "~/" if route.path == "/" else f"~{path}(?:/|$)"


def rate_limiting(limit: RateLimit, gateways: int) -> dict[str, Any]:
    config: dict[str, Any] = {
        limit.per: limit.of_one(gateways),
        "limit_by": {"client": "ip", "route": "service", "header": "header"}[limit.by],
        # Without a database the other policy is one Redis server: Kong follows neither a cluster's redirections nor sentinels.
        "policy": "local",
        "fault_tolerant": True,
        "hide_client_headers": False,
        "error_code": 429,
    }
    if limit.by == "header":
        config["header_name"] = limit.header
    return {"name": "rate-limiting", "config": config}


def upstream_name(service: Service) -> str:
    """The service's name. Kong takes one of digits only for an address; services have no dots in theirs, so this is nobody else's."""
    return f"{service.name}.service" if service.name.isdigit() else service.name


def upstream_of(service: Service, table: Table) -> dict[str, Any]:
    weights = targets(service, table)
    algorithm = ALGORITHMS[service.balance]
    if algorithm == "least-connections":
        # It sends what the others fail to answer to hosts with the weight 0, too, and without much load everything to the highest weight.
        chosen = {target: weight for target, weight in weights.items() if weight}
        if len(set(chosen.values())) == 1:
            weights = chosen
        else:
            algorithm = ALGORITHMS["round_robin"]
    entry: dict[str, Any] = {
        "name": upstream_name(service),
        "algorithm": algorithm,
        "hash_on": "none",
        "healthchecks": health_checks(service),
        "targets": [{"target": target, "weight": weight} for target, weight in weights.items()],
    }
    if service.tls and service.tls.server_name:
        entry["host_header"] = service.tls.server_name
    return entry


def targets(service: Service, table: Table) -> dict[str, int]:
    """Weight of each host, so that each upstream gets its share and its hosts theirs of that.

    A host's weight says how much of its upstream's requests it gets, so the upstreams are brought to one sum first. Small numbers: Kong
    makes a wheel with as many places as the weights' sum. A host that is to get requests gets some, whatever is rounded.
    """
    sums = {
        share.upstream: sum(host.weight for host in table.upstreams[share.upstream].hosts) for share in service.shares
    }
    common = math.lcm(*(total for total in sums.values() if total))
    weights: dict[str, int] = {}
    for share in service.shares:
        for host in table.upstreams[share.upstream].hosts:
            part = share.weight * host.weight * (common // (sums[share.upstream] or 1))
            weights[host.target] = weights.get(host.target, 0) + part
    divisor = math.gcd(*weights.values()) or 1
    weights = {target: weight // divisor for target, weight in weights.items()}
    most = max(weights.values(), default=0)
    if most <= HIGHEST_WEIGHT:
        return weights
    return {target: max(1, weight * HIGHEST_WEIGHT // most) if weight else 0 for target, weight in weights.items()}


def health_checks(service: Service) -> dict[str, Any]:
    """Of zero failures Kong makes "not checked"."""
    active, passive = service.active_check, service.passive_check
    failures = min(passive.failures, MOST_FAILURES) if passive else 0
    checks: dict[str, Any] = {
        "passive": {
            "type": service.protocol,
            # A good answer begins the count of failures anew, but only where good ones are counted.
            "healthy": {
                "successes": SUCCESSES if passive else 0,
                "http_statuses": [status for status in range(200, 600) if status not in FAILURES],
            },
            "unhealthy": {
                "http_failures": failures,
                "tcp_failures": failures,
                "timeouts": failures,
                "http_statuses": FAILURES,
            },
        }
    }
    if active:
        statuses = sorted(set(active.statuses))
        checks["active"] = {
            "type": service.protocol,
            "http_path": active.path,
            "timeout": plain(active.timeout_seconds),
            "healthy": {
                "interval": plain(active.interval_seconds),
                "successes": active.healthy_after,
                "http_statuses": statuses,
            },
            "unhealthy": {
                "interval": plain(active.interval_seconds),
                "http_failures": active.unhealthy_after,
                "tcp_failures": active.unhealthy_after,
                "timeouts": active.unhealthy_after,
                # Every other status: one that is in neither list would say nothing.
                "http_statuses": [status for status in range(200, 600) if status not in statuses],
            },
        }
        if service.tls:
            checks["active"]["https_verify_certificate"] = service.tls.verify
            if service.tls.server_name:
                checks["active"]["https_sni"] = service.tls.server_name
    return checks


def plugins(traces_url: str, service_name: str, traces_login: str) -> list[dict[str, Any]]:
    """Returns the plugins of every request."""
    made: list[dict[str, Any]] = [
        {
            "name": "correlation-id",
            "config": {"header_name": REQUEST_ID, "generator": "uuid", "echo_downstream": True},
        },
        {
            "name": "prometheus",
            "config": {
                "per_consumer": False,
                "status_code_metrics": True,
                "latency_metrics": True,
                "bandwidth_metrics": True,
                "upstream_health_metrics": True,
            },
        },
        {"name": "post-function", "config": {"access": [LAST_STEP]}},
    ]
    if traces_url:
        made.append(
            {
                "name": "opentelemetry",
                "config": {
                    "traces_endpoint": traces_url,
                    **({"headers": {"Authorization": from_environment(traces_login)}} if traces_login else {}),
                    "resource_attributes": {"service.name": service_name},
                    # Whoever traced before the gateway goes on being the parent; otherwise the trace begins here.
                    "propagation": {"default_format": "w3c", "extract": ["w3c"], "inject": ["w3c"]},
                },
            }
        )
    return made


def from_environment(name: str) -> str:
    """Kong's way to name a variable of its environment."""
    return f"{{vault://env/{name.lower().replace('_', '-')}}}"

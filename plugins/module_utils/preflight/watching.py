"""Rules about who watches the platform."""

from __future__ import annotations

from ..common.problems import Problem
from .model import Inventory
from .plan import given_certificates


def watched_by_one(inventory: Inventory) -> list[Problem]:
    hosts = inventory.members("monitoring")
    if len(hosts) != 1 or inventory.trial:
        return []
    return [
        Problem(
            f"There is only one monitoring host ({hosts[0].name}). If it fails, no alerts are sent.",
            inventory.group_where("monitoring"),
            "Use 2 hosts in the group.",
            warning=True,
        )
    ]


def nothing_to_show(inventory: Inventory) -> list[Problem]:
    if inventory.members("monitoring") or not inventory.members("victoriametrics"):
        return []
    return [
        Problem(
            "The group victoriametrics has hosts, but the group monitoring is empty, so no metrics are scraped.",
            inventory.group_where("victoriametrics"),
            "Add two hosts to the group monitoring, or remove all hosts from victoriametrics.",
        )
    ]


def no_receiver(inventory: Inventory) -> list[Problem]:
    hosts = [host for host in inventory.members("monitoring") if not host.get("alertmanager_receivers")]
    if not hosts:
        return []
    alerts = "alerts that match no entry of alertmanager_routes" if hosts[0].get("alertmanager_routes") else "alerts"
    return [
        Problem(
            f"alertmanager_receivers is empty. No operator is notified of {alerts}; only the status page shows them.",
            hosts[0].where("alertmanager_receivers"),
            "Add a receiver in group_vars/monitoring.yml (docs/operate/monitoring.md).",
            warning=True,
        )
    ]


def no_dead_mans_switch(inventory: Inventory) -> list[Problem]:
    hosts = [host for host in inventory.members("monitoring") if not host.get("alertmanager_watchdog")]
    if not hosts or inventory.trial or no_receiver(inventory):
        return []
    return [
        Problem(
            "alertmanager_watchdog is empty. If the monitoring or a receiver fails, no notification reports that.",
            hosts[0].where("alertmanager_watchdog"),
            "Set it to an external dead man's switch (docs/operate/monitoring.md).",
            warning=True,
        )
    ]


def probe_key(inventory: Inventory) -> list[Problem]:
    """With a key that the load balancers reject, the probe would report an outage. Without a key, it would miss one."""
    host, gateway = (next(iter(inventory.members(group)), None) for group in ("monitoring", "gateways"))
    routes = gateway.get("gateway_routes") if gateway else None
    consumers = routes.get("consumers") if isinstance(routes, dict) else None
    if not host or not isinstance(consumers, list) or not inventory.members("load_balancers"):
        return []
    lists = [each.get("keys") for each in consumers if isinstance(each, dict)]
    keys = [str(key) for each in lists if isinstance(each, list) for key in each]
    key = str(host.get("prometheus_probe_key") or "")
    if keys == [key]:
        return [
            Problem(
                "The probe has the only key in gateway_routes.consumers, so every client without a token gets 401.",
                host.where("prometheus_probe_key"),
                "Add the clients' keys. To run without authentication, remove consumers; the probe then needs no key.",
                warning=True,
            )
        ]
    if key in keys or host.get("prometheus_probe_urls") == []:
        return []
    return [
        Problem(
            "No consumer in gateway_routes has the key prometheus_probe_key, so every probe of the API would fail."
            if key
            else "prometheus_probe_key is empty, so the probe of the API tests only the load balancers.",
            host.where("prometheus_probe_key"),
            "Add a consumer for the probe (docs/operate/monitoring.md#the-probe).",
            warning=not key,
        )
    ]


def probe_name(inventory: Inventory) -> list[Problem]:
    """Returns a warning if no setting has the name of the load balancers' own certificate."""
    host, balancer = (next(iter(inventory.members(group)), None) for group in ("monitoring", "load_balancers"))
    if not host or not balancer or "haproxy_tls_cert_file" not in given_certificates(balancer):
        return []
    if (
        "haproxy_tls_cert_file" not in balancer.raw
        or balancer.get("platform_edge_url")
        or balancer.get("platform_edge_address")
        or "prometheus_probe_server_name" in host.raw
    ):
        return []
    return [
        Problem(
            "haproxy_tls_cert_file is set, but platform_edge_url is not. The probe of the API cannot verify the "
            "certificate, so it sends no key and tests only the load balancers.",
            balancer.where("haproxy_tls_cert_file"),
            "Set platform_edge_url to the URL that clients use.",
            warning=True,
        )
    ]


def several_grafanas(inventory: Inventory) -> list[Problem]:
    hosts = inventory.members("grafana")
    settings = hosts[0].get("grafana_settings") if len(hosts) > 1 else {"database": {}}
    if not isinstance(settings, dict) or "database" in settings:
        return []
    return [
        Problem(
            "Each host of the group grafana has its own database, so a login is valid on only one of them.",
            inventory.group_where("grafana"),
            "Use one host, or set a shared database in grafana_settings.",
            warning=True,
        )
    ]


RULES = (watched_by_one, nothing_to_show, no_receiver, no_dead_mans_switch, probe_key, probe_name, several_grafanas)

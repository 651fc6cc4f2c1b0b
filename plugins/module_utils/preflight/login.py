"""Rules about whom Ansible logs in as."""

from __future__ import annotations

from ..common.problems import Problem
from .model import Inventory

#: Roles with tasks that become neither root nor who logs in, but the system's user postgres.
BECOMING = ("application_postgresql", "patroni", "pgbackrest", "pgbouncer")


def temporary_files(inventory: Inventory) -> list[Problem]:
    """Warnings: a module lies in a file of who logs in. Root may read it; postgres may if the host has the package acl, which isn't known here."""
    return [
        Problem(
            f"Ansible logs in as {host.login} with pipelining disabled. Without pipelining, tasks that run as the "
            "user postgres fail unless the package acl is installed.",
            host.where("ansible_pipelining"),
            "Set ansible_pipelining: true in group_vars/all. Only the site playbook enables pipelining by itself.",
            (host.name,),
            warning=True,
        )
        for host in inventory.hosts.values()
        if host.login not in ("", "root") and not host.pipelining and set(BECOMING) & set(host.roles)
    ]


RULES = (temporary_files,)

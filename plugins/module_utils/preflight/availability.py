"""Rules about the two switches that say what kind of platform is intended: a trial, or components that share hosts."""

from __future__ import annotations

from ..common.problems import Problem, name_list
from .model import SWITCHES, Inventory, as_boolean


def switches(inventory: Inventory) -> list[Problem]:
    """Each switch is a boolean and has one value for the whole platform."""
    problems = []
    for name, default in SWITCHES.items():
        values = {host.name: as_boolean(host.values.get(name, default)) for host in inventory.hosts.values()}
        problems += [
            Problem(
                f"{name} is {str(host.values[name])!r}, but must be true or false.",
                host.where(name),
                f"Set it to true or false, or remove it to use the default ({str(default).lower()}).",
                (host.name,),
            )
            for host in inventory.hosts.values()
            if values[host.name] is None
        ]
        if {True, False} <= set(values.values()):
            changed = [host for host, value in values.items() if value is (not default)]
            problems.append(
                Problem(
                    f"{name} is {str(not default).lower()} only on {name_list(changed)}, but must be the same on all "
                    "hosts.",
                    inventory.hosts[changed[0]].where(name),
                    "Set it once, in group_vars/all.",
                )
            )
    return problems


def trial(inventory: Inventory) -> list[Problem]:
    """The one warning that replaces all others about single members, backups and shared hosts."""
    if not inventory.trial:
        return []
    return [
        Problem(
            "The platform is not highly available: the loss of one host can stop the platform and destroy its data "
            "and backups.",
            next(iter(inventory.hosts.values())).where("platform_high_availability"),
            "For production, use at least 3 hosts and remove platform_high_availability: false.",
            warning=True,
        )
    ]


RULES = (switches, trial)

"""The steps of a restore. The playbook finishes each step on all hosts before the next, and passes the results on."""

from __future__ import annotations

import functools
from pathlib import Path
from typing import Any

from ..restic import Problem, Settings, Snapshot
from . import catalog, swarm
from .repositories import Remote, survey
from .saving import Application
from .volumes import LocalVolume

Result = dict[str, Any]
#: In restore_without: everything except the local volumes that have lost their node.
INTACT = "intact"


def listing(found: dict[str, list[catalog.Backup]], application: str) -> list[str]:
    rows: dict[str, list[str]] = {}
    for host, backups in found.items():
        last = catalog.abandoned(backups, application)
        for each in backups:
            if each.application == application and each.parts:
                state = f"lacks {', '.join(each.missing)}" if each.missing else "complete"
                state += ", dated in the future" * each.is_future
                state += (
                    f", kept because later backups may lack data of {', '.join(last[each.time])}"
                    if each.time in last
                    else ""
                )
                rows.setdefault(f"{each.time}  {each.reason}, {state}", []).append(host)
    return [f"Backups of {application}:", *(f"  {row} on {', '.join(rows[row])}" for row in sorted(rows))]


class Restore(Application):
    def __init__(self, settings: Settings, request: Settings) -> None:
        super().__init__(settings, request["application"])
        self.request, self.results = request, request["results"]

    @property
    def chosen(self) -> Result:
        return dict(next(each for each in self.results["plan"].values() if each))

    @property
    def assigned(self) -> Result:
        return {name: entry for name, entry in self.chosen["parts"].items() if entry["host"] == self.settings["host"]}

    @property
    def leads(self) -> bool:
        """The manager that led at the start keeps this job after an election."""
        return bool(self.results["inspect"][self.settings["host"]]["leads"])

    def inspect(self) -> Result:
        node = swarm.this_node(self.settings)
        here = [name for name, part in self.parts.items() if part.is_here()]
        return {"node": node.id, "leads": node.is_leader, "parts": here}

    def plan(self) -> Result:
        if sum(each["leads"] for each in self.results["inspect"].values()) != 1:
            raise Problem("The Swarm has no reachable leader. Run the playbook status.")
        if not self.leads:
            return {}
        found, errors = survey(self.settings)
        lines = errors + listing(found, self.name)
        try:
            backup, names = self.select([each for backups in found.values() for each in backups])
            deployed = swarm.Deployed(self.name)
            self.require_stoppable(deployed)
            parts = {name: self.place(name, backup.parts[name], deployed) for name in names}
            if INTACT in self.request["without"]:
                parts = {name: entry for name, entry in parts.items() if "new_node" in entry}
            if not parts and not self.request["may_skip"]:
                raise Problem("restore_without leaves nothing to restore. Remove some of its entries.")
        except Problem as problem:
            return {"lines": lines, "problems": [str(problem)]}
        lines.append(f"Selected: {backup.time}")
        for name, entry in parts.items():
            copies = {host: catalog.newest(backups, self.name, backup.time) for host, backups in found.items()}
            entry["snapshots"] = {
                host: each.parts[name].id
                for host, each in copies.items()
                if each and each.time == backup.time and name in each.parts
            }
            lines.append(f"  {name}: to be replaced on {entry['host']}")
        lines += [f"  {name}: stays unchanged" for name in self.parts if name not in parts]
        return {"lines": lines, "time": backup.time, "parts": parts, "was_held": deployed.is_held}

    def select(self, found: list[catalog.Backup]) -> tuple[catalog.Backup, list[str]]:
        without = self.request["without"]
        if not (backup := catalog.newest(found, self.name, self.request["from"], without)):
            raise Problem(f"No complete backup of {self.name} matches. Set restore_from to a listed time.")
        known = {INTACT, "postgresql", "redis", "volumes", *self.parts, *backup.parts, *backup.missing}
        if unknown := set(without) - known:
            raise Problem(f"restore_without names {min(unknown)}. Use some of {', '.join(sorted(known))}.")
        names = [name for name in (*backup.parts, *backup.missing) if not catalog.is_named(name, without)]
        if lacking := [name for name in names if name in backup.missing or name not in self.parts]:
            raise Problem(
                f"The backup {backup.time} or the deployed application lacks {', '.join(lacking)}. "
                "Deploy the settings that used this data first. "
                f"To restore only the rest, add -e restore_without={','.join([*without, *lacking])}."
            )
        return backup, names

    def require_stoppable(self, deployed: swarm.Deployed) -> None:
        if free := set(deployed.constraints) - deployed.requiring(deployed.label):
            raise Problem(f"The restore cannot stop {', '.join(sorted(free))}. Run the playbook applications first.")
        reached = {each["node"] for each in self.results["inspect"].values()}
        if absent := deployed.ready & set(deployed.labelled(deployed.label)) - reached:
            names = ", ".join(sorted(deployed.nodes[node]["Description"]["Hostname"] for node in absent))
            raise Problem(f"{names} may run {self.name}, but is not in this run. Fix its SSH access, or shut it down.")

    def place(self, name: str, snapshot: Snapshot, deployed: swarm.Deployed) -> Result:
        hosts, part = self.results["inspect"], self.parts[name]
        if not isinstance(part, LocalVolume):
            if len(leaders := [host for host in hosts if name in hosts[host]["parts"]]) != 1:
                raise Problem(f"{name} has {len(leaders)} reachable leaders instead of 1. Run the playbook status.")
            return {"host": leaders[0]}
        usable = deployed.ready & set(deployed.labelled(deployed.label) or deployed.nodes)
        nodes = {host: each["node"] for host, each in hosts.items() if each["node"] in usable}
        holder = deployed.holder(part.options["docker_name"])
        if current := [host for host in nodes if nodes[host] == holder]:
            return {"host": current[0]}
        if (host := self.request["host"] or snapshot.tags["host"]) not in nodes:
            raise Problem(
                f"{name} needs a node, and {host} is not ready. Set restore_host to one of {', '.join(nodes)}."
            )
        return {"host": host, "new_node": nodes[host]}

    def stage(self) -> Result:
        (self.work / "run").write_text(self.request["run"], encoding="utf-8")
        for name, entry in self.assigned.items():
            self.parts[name].stage(functools.partial(self.download, name, entry["snapshots"]))
        return {}

    def download(self, name: str, snapshots: dict[str, str], target: Path) -> Path:
        errors = []
        for host, snapshot in snapshots.items():
            try:
                return Remote(self.settings, host).download(snapshot, name, target)
            except Problem as problem:
                errors.append(str(problem))
        raise Problem(f"No repository has delivered {name}. {' '.join(errors)}")

    def require_latest_run(self) -> None:
        if (self.work / "run").read_text(encoding="utf-8") != self.request["run"]:
            raise Problem(f"Another restore of {self.name} has started. Let that restore finish.")

    def hold(self) -> Result:
        if self.leads:
            swarm.Deployed(self.name).hold()
        return {}

    def drain(self) -> Result:
        if swarm.this_node(self.settings).id:
            swarm.wait(lambda: swarm.containers(self.name), self.settings["wait_seconds"], "Containers did not stop")
        return {}

    def preserve(self) -> Result:
        """The next step judges the errors, because one repository is enough."""
        saved = self.save(self.request["time"], catalog.REPLACED)
        return {"lines": saved["problems"], "absent": saved["absent"], "time": self.request["time"]}

    def confirm(self) -> Result:
        if not self.leads:
            return {}
        preserved = self.results["preserve"]
        moment = preserved[self.settings["host"]]["time"]
        needed = {
            name
            for name, entry in self.chosen["parts"].items()
            if "new_node" not in entry and name not in preserved[entry["host"]]["absent"]
        }
        copies = [catalog.newest(backups, self.name, moment) for backups in survey(self.settings)[0].values()]
        if any(each and each.time == moment and needed <= set(each.parts) for each in copies):
            return {"lines": [f"The replaced data is in the backup {moment}."]}
        if needed and not self.request["accept_data_loss"]:
            raise Problem("The current data could not be saved. To lose it, add -e restore_accept_data_loss=true.")
        return {}

    def activate(self) -> Result:
        try:
            for name, entry in self.assigned.items():
                if isinstance(part := self.parts[name], LocalVolume) and "new_node" in entry:
                    part.set_aside()
                part.activate()
        finally:
            (self.work / "restored").touch()
        return {}

    def release(self) -> Result:
        if not self.leads:
            return {}
        deployed = swarm.Deployed(self.name)
        for name, entry in self.chosen["parts"].items():
            if "new_node" in entry:
                deployed.move(self.parts[name].options["docker_name"], entry["new_node"])
        deployed.resume()
        done = f"{self.name} is restored to {self.chosen['time']}"
        swarm.wait(deployed.starting, self.settings["wait_seconds"], f"{done}, but services did not start")
        return {"lines": [f"{done}."]}

    def finish(self) -> Result:
        """Also runs after a failure. The services start only if no run has left the data half replaced."""
        lines = []
        if self.leads and (deployed := swarm.Deployed(self.name)).is_held:
            if self.chosen["was_held"] or "activate" in self.results:
                lines.append(f"{self.name} stays stopped. Fix the cause, and run the restore again.")
            else:
                deployed.resume()
                lines.append(f"{self.name} starts again with its data unchanged.")
        for name in self.assigned:
            self.parts[name].clean()
        return {"lines": lines}

    def step(self, name: str) -> Result:
        if name in ("inspect", "plan"):
            return dict(getattr(self, name)())
        with self.lock():
            if name != "stage":
                self.require_latest_run()
            return dict(getattr(self, name)())

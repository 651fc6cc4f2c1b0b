"""Compares the data that an application uses with the data that it would use after a deployment.

A loss maps the name of the data, which the operator passes to abandon_data, to the way to keep using that data.
"""

from __future__ import annotations

import json
import posixpath
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import PurePosixPath
from typing import Any
from urllib.parse import unquote, urlsplit

from ..applications.addresses import URL
from ..applications.report import setting
from . import pins, plan, prepared, stopped
from . import service as model
from .managed import Json, ServiceError

Losses = dict[str, str]
SCHEMES = {"redis": "redis", "postgres": "postgresql", "amqp": "rabbitmq", "bolt": "neo4j", "neo4j": "neo4j"}
REDIS_VARIABLE = re.compile(r"(\w*REDIS\w*?)_(HOST|(DB|DATABASE)(_?(NUM|NUMBER|INDEX))?)")
PLATFORM = "the platform"


def label(application: str) -> str:
    """The node label that changes whenever data is abandoned, so that the backups can keep that data."""
    return f"abandoned.sutazai.{application}"


def _addresses(environment: Mapping[str, str], command: str) -> Iterator[tuple[str, list[str]]]:
    """Yields each setting that names a store, with the store's kind, host and database."""
    for place, text in {**environment, "the command": command}.items():
        for number, found in enumerate(URL.findall(text)):
            with suppress(ValueError):
                url = urlsplit(found)
                if kind := next((kind for scheme, kind in SCHEMES.items() if url.scheme.startswith(scheme)), ""):
                    redis = re.search(r"(?:^|&)db=(\d+)|$", url.query)
                    name = unquote(url.path.strip("/"))
                    names = {"redis": redis and (redis[1] or name or "0"), "postgresql": name or url.username}
                    yield f"{place}#{number}", [kind, url.hostname or "", names.get(kind) or ""]
    numbers: dict[str, str] = {}
    for match in filter(None, map(REDIS_VARIABLE.fullmatch, environment)):
        if match[2] == "HOST" or environment[match[0]].isdecimal():
            numbers[match[1]] = numbers.get(match[1], "0") if match[2] == "HOST" else environment[match[0]]
    for prefix, value in numbers.items():
        yield f"{prefix}_DB", ["redis", environment.get(f"{prefix}_HOST", PLATFORM).partition(":")[0], value]


def _place(application: str, mount: Json) -> tuple[str, str]:
    """Returns a mount's storage and its path there. A mount without lasting data has no storage."""
    source, options = mount.get("source") or "", mount.get("driver_options") or {}
    if mount["type"] == "bind":
        return ("", "") if source.endswith(".sock") else ("host", source)
    if not source or options.get("type") == "tmpfs":
        return "", ""
    if source.startswith(f"{application}.") or not options:
        path = f"{source[len(application) + 1 :]}/{mount.get('subpath') or ''}"
        return "replicated" if options else "local", path
    if {"bind", "rbind"} & set(options.get("o", "").split(",")):
        return "host", options.get("device", "")
    server, _, path = options.get("device", "").rpartition(":")
    address = re.findall(r"(?:^|,)addr=([^,]*)", options.get("o", ""))
    return f"server {address[0] if address else server}", path


def summary(application: str, options: Json, volumes: Iterable[str] = ()) -> dict[str, Any]:
    """Returns what a service's options show about its data, without secrets. `volumes` are its pinned volumes."""
    environment = model.strings(options.get("environment") or {})
    command = " ".join([*options.get("command", ()), *options.get("args", ())])
    text = " ".join([*environment.values(), command, options.get("working_directory") or ""])
    mounts = []
    for mount in options.get("mounts", ()):
        (storage, path), target = _place(application, mount), posixpath.normpath(mount["target"])
        volume = (mount.get("source") or "")[len(application) + 1 :] if mount["type"] == "volume" else ""
        mounts.append(
            {
                "target": target,
                "storage": "global" if (storage, options.get("mode")) == ("local", "global") else storage,
                "path": posixpath.normpath(f"/{path.lstrip('/')}"),
                "volume": volume,
                "read_only": bool(mount.get("read_only")),
                "named": bool(re.search(rf"(?<![\w.-]){re.escape(target)}(?![\w.-])", text)),
            }
        )
    constraints = [*options.get("constraints", ()), *(pins.constraint(application, each) for each in volumes)]
    aliases = [name.lower() for each in options.get("networks", ()) for name in each.get("aliases") or ()]
    hosts = [name.lower() for each in options.get("extra_hosts", ()) for name in each.split()[1:]]
    return {
        "name": options["name"].removeprefix(f"{application}_"),
        "job": options.get("mode") == "job",
        "mounts": mounts,
        "pgdata": environment.get("PGDATA", ""),
        "addresses": dict(_addresses(environment, command)),
        "store_names": [name for name in hosts if name not in aliases],  # a service may resolve its own name this way
        "aliases": aliases,
        "constraints": [each for each in constraints if prepared.PREFIX not in each and each != stopped.CONSTRAINT],
    }


def deployed(application: str, spec: Json) -> dict[str, Any]:
    """Returns the summary of a service's specification in Swarm."""
    task = spec["TaskTemplate"]
    container = task["ContainerSpec"]
    keys = {"command": "Command", "args": "Args", "working_directory": "Dir", "extra_hosts": "Hosts"}
    options = {option: container[key] for option, key in keys.items() if container.get(key)}
    options["mounts"] = [
        {
            **{key.lower(): each.get(key) for key in ("Type", "Source", "Target")},
            "read_only": each.get("ReadOnly"),
            "subpath": (volume := each.get("VolumeOptions") or {}).get("Subpath"),
            "driver_options": (volume.get("DriverConfig") or {}).get("Options"),
        }
        for each in container.get("Mounts") or ()
    ]
    options |= {
        "name": spec["Name"],
        "mode": "job" if model.is_job(spec) else "global" if "Global" in spec["Mode"] else "replicated",
        "environment": dict(each.partition("=")[::2] for each in container.get("Env") or ()),
        "networks": [{"aliases": each.get("Aliases")} for each in task.get("Networks") or ()],
        "constraints": (task.get("Placement") or {}).get("Constraints") or (),
    }
    return summary(application, options)


def _is_data(mount: Json) -> bool:
    """A read-only path on the host has settings or code, such as a copy of the controller's files."""
    return bool(mount["storage"]) and not (mount["storage"] == "host" and mount["read_only"])


def _reached(service: Json, path: str) -> tuple[Json, PurePosixPath | None]:
    """Returns the mount that covers a path in the container, and the lasting data behind that path."""
    covering = [each for each in service["mounts"] if PurePosixPath(path).is_relative_to(each["target"])]
    mount: Json = max(covering, key=lambda each: len(each["target"]), default={"storage": ""})
    return mount, mount["place"] / posixpath.relpath(path, mount["target"]) if mount["storage"] else None


@dataclass
class Comparison:
    """`before` and `after` have the services' summaries."""

    application: str
    nodes: Sequence[Json]
    before: Sequence[Json]
    after: Sequence[Json]

    def __post_init__(self) -> None:
        self.old = {each["name"]: self._placed(each, ()) for each in self.before}
        # The pin of a volume that becomes replicated stops the deployment until the data has been copied.
        moving = pins.holders(self.application, self.nodes)
        self.new = {each["name"]: self._placed(each, moving) for each in self.after}
        self.old_names, self.new_names = (
            {name for each in side for name in each["store_names"]} for side in (self.before, self.after)
        )

    def _placed(self, service: Json, moving: Collection[str]) -> Json:
        """A path on the host is the same data only on the same nodes."""
        nodes = plan.nodes_of(self.nodes, [], "")
        rules = [
            rule
            for rule in map(plan.parse_constraint, service["constraints"])
            if pins.PREFIX not in rule.key or any(plan.satisfies(node, rule) for node in nodes)
        ]
        hosts = ", ".join(sorted(node.hostname for node in nodes if all(plan.satisfies(node, each) for each in rules)))
        mounts = []
        for mount in service["mounts"]:
            storage = mount["storage"]
            if storage == "replicated" and f"{self.application}_{mount['volume']}" in moving:
                storage = "local"
            place = PurePosixPath(f"{hosts}:" if storage == "host" else storage, mount["path"][1:])
            mounts.append({**mount, "place": place})
        return {**service, "mounts": mounts, "hosts": hosts}

    def _successor(self, service: Json, path: str, users: Sequence[Json]) -> Json | None:
        """Returns the service after the deployment. A new service with the same data or path may be the renamed one."""
        added = [each for name, each in self.new.items() if name not in self.old]
        only = [each for each in added if len(added) == 1 and _is_data(_reached(each, path)[0])]
        found = sorted((each for each in added if each in users), key=lambda each: not _reached(each, path)[1]) + only
        return self.new.get(service["name"]) or next(iter(found), None)

    def _leaves(self, service: Json, path: str) -> bool:
        """Returns whether the data behind a service's path loses its users, or is no longer where the service expects it."""
        mount, place = _reached(service, path)
        if not place or not _is_data(mount):
            return False
        users = [
            (other, each)
            for other in self.new.values()
            for each in other["mounts"]
            if each["storage"] and place.is_relative_to(each["place"])
        ]
        if service["name"] not in self.new and service["name"].lower() in self.new_names and not mount["read_only"]:
            return True  # a store replaces the service, and another user of its volume does not matter
        if not (new := self._successor(service, path, [other for other, _each in users])):
            return not users
        successor, reached = _reached(new, path)
        if reached == place:
            return False
        known = {(each["target"], each["place"]) for each in service["mounts"]}
        if moved := [each for other, each in users if other is new and (each["target"], each["place"]) not in known]:
            return not any(each["named"] for each in moved) or (_is_data(successor) and successor["named"])
        writers = [each for other, each in users if not (other["job"] or each["read_only"])]
        return _is_data(successor) or not (users if mount["read_only"] or service["job"] else writers)

    def _keep_mount(self, service: Json, mount: Json) -> tuple[str, str]:
        name, volume, storage = service["name"], mount["volume"], mount["storage"]
        source = f".{mount['path'].removeprefix('/.project')}" if volume == ".project" else volume or mount["path"]
        keep = setting(services={name: {"volumes": [f"{source}:{mount['target']}"]}})
        if name not in self.new and name.lower() in self.new_names:
            return source, f"set {setting(stores={name: 'none'})}, and keep {keep}"
        subpath = mount["path"].removeprefix(f"/{volume}")[1:] if volume != ".project" else ""
        conditions = {
            "replicated": f"{setting(replicate_volumes=True)} and the group volumes, outside local_volumes"
            + (f", with the subpath {subpath}" if subpath else ", without a subpath"),
            "local": f"the volume local (with {setting(local_volumes=[volume])} if volumes are replicated) and its service without `mode: global`",
            "global": f"`mode: global`, and {setting(local_volumes=[volume])} if volumes are replicated",
            "host": f"{mount['path']} on the same nodes ({service['hosts']})",
        }
        condition = conditions.get(storage, f"driver_opts for {mount['path']} on the {storage}")
        return source, (
            f"keep {condition}. The Compose file or the application's entry must also keep {keep}, without another "
            "volume below that path"
        )

    def mounts(self) -> Losses:
        losses: Losses = {}
        for service in self.old.values():
            new = self.new.get(service["name"], {"mounts": [], "pgdata": service["pgdata"]})
            paths = {each["target"] for each in service["mounts"] + new["mounts"] if _is_data(each)}
            left = {path: "" for path in sorted(paths) if self._leaves(service, path)}
            old_path, new_path = (each["pgdata"] or "/var/lib/postgresql/data" for each in (service, new))
            if old_path != new_path and _reached(service, old_path)[1] not in (None, _reached(new, new_path)[1]):
                left[old_path] = f", and PGDATA={old_path}"
            for path, more in left.items():
                source, keep = self._keep_mount(service, _reached(service, path)[0])
                losses.setdefault(f"{self.application}/volumes/{source.removeprefix('.').strip('/')}", keep + more)
        return losses

    def _stores_of(self, service: Json, new: bool, databases: Mapping[str, str] | None) -> dict[str, tuple[str, ...]]:
        """Returns the kind, the server and the real database of each address. An outside server has no name."""
        services, names = (self.new, self.new_names) if new else (self.old, self.old_names)
        servers = {alias: each["name"] for each in services.values() for alias in each["aliases"]}
        servers |= dict.fromkeys([*names, PLATFORM], PLATFORM)
        found: dict[str, tuple[str, ...]] = {}
        for place, (kind, host, database) in service["addresses"].items():
            if (server := servers.get(host, "")) == PLATFORM and kind == "postgresql":
                database = "" if databases is None else databases.get(database, "" if databases else database)
            found[place] = kind, server, database
        return found

    def addresses(self, old_databases: Mapping[str, str] | None, new_databases: Mapping[str, str] | None) -> Losses:
        """The arguments map the clients' names to the platform's databases. With None, databases are not compared."""
        old = {name: self._stores_of(each, False, old_databases) for name, each in self.old.items()}
        new = {name: self._stores_of(each, True, new_databases) for name, each in self.new.items()}
        used, wanted = ({store for each in side.values() for store in each.values()} for side in (old, new))
        losses = {}
        for name, place, (kind, server, database) in ((key, *each) for key in old for each in old[key].items()):
            if server != PLATFORM and not any(each["storage"] for each in self.new.get(server, {}).get("mounts", ())):
                continue  # the comparison of the mounts covers a container that is renamed or removed
            # If the service or its variable has another name, any new address may have replaced this one.
            successors = {new[name][place]} if place in new.get(name, {}) else wanted - used
            if (kind, server, database) in (successors if place in new.get(name, {}) else wanted):
                continue
            _kind, host, client = self.old[name]["addresses"][place]
            keep = f"keep {place.partition('#')[0]} of the service {name} at {host}"
            for other in (each for each in successors if each[0] == kind):
                if other[1] != server == PLATFORM:
                    losses[f"{self.application}/{kind}"] = f"set {setting(stores={host: kind})}, and {keep}"
                elif other[1] != server or (database and other[2]):
                    losses[f"{self.application}/{kind}/{client or server}"] = f"{keep}, database {client or 'default'}"
        return losses

    def stores(self, old: Json, new: Json) -> Losses:
        """`old` and `new` have the `hosts` of each kind of store, and the `databases` of PostgreSQL."""
        losses, gone = {}, sorted(self.old_names - self.new_names)
        kinds = {host: kind for each in self.before for kind, host, _database in each["addresses"].values()}
        replaced = [name for name in gone if any(name in each["aliases"] for each in self.after)]
        for kind in sorted(old.keys() - {"ollama"}):
            if kind not in new:
                names = [name for name in replaced + gone if kinds.get(name, kind) == kind]
                name = min(names, key=lambda name: (name not in kinds, not kind.startswith(name)), default=kind)
                losses[f"{self.application}/{kind}"] = f"set {setting(stores={name: kind})}"
            elif (hosts := old[kind].get("hosts")) and set(new[kind]["hosts"]).isdisjoint([*hosts, *hosts.values()]):
                losses[f"{self.application}/{kind}"] = f"keep one of {', '.join(hosts)} in the group of {kind}"
        before, after = (side.get("postgresql", {}).get("databases", {}) for side in (old, new))
        for name, real in before.items() if after else ():
            if real not in after.values() or (after.get(name, real) != real and "postgresql" not in kinds.values()):
                keep = f"POSTGRES_DB={name}" if real.startswith("app_") else f"{name} in postgresql.databases"
                losses[f"{self.application}/postgresql/{name}"] = f"keep {keep}, and do not change POSTGRES_DB"
        for name in replaced if old and old.keys() <= new.keys() else ():
            if name not in kinds:
                losses[f"{self.application}/stores/{name}"] = (
                    f"remove {name} from the services that are `none` in stores"
                )
        return self.addresses(before or None, (after or None) if before else None) | losses


def require(losses: Losses, confirmed: Collection[str]) -> None:
    """Raises ServiceError unless the operator has confirmed each loss."""
    if lines := [f"- {name}: to keep using it, {losses[name]}." for name in sorted(set(losses) - set(confirmed))]:
        option = ",".join(sorted(losses))
        option = (
            f"abandon_data={option}" if re.fullmatch(r"[\w,./-]+", option) else json.dumps({"abandon_data": option})
        )
        raise ServiceError(
            "The deployment has not started, because services would no longer use this data:\n"
            + "\n".join(lines)
            + f"\nTo continue without that data, run the playbook backup, and then add -e '{option}' to this run. "
            "The data is not copied and not deleted."
        )

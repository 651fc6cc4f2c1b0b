"""Rules about variables: types, typos, secrets, values that don't go together."""

from __future__ import annotations

import base64
import binascii
import re
import uuid
from fnmatch import fnmatchcase
from typing import Any

from ..common.problems import Problem, nearest, version_tuple
from ..gateway import applications as application_routes
from ..gateway.routes import WrongTable
from ..partitions.ranges import Refused, declared
from ..workers import celery_plan
from ..workers.autoscaler_rules import WORKERS, ServiceRules, WrongRules, parse_rules, parse_worker_rules
from .known import CALLED_ROLES, GATEWAY_VARIABLES, KNOWN_ROLES, ROLE_CHOICES
from .model import NEVER_EMPTY, PLATFORM_VARIABLES, SETTINGS, Host, Inventory, owning_role
from .passwords import unreadable
from .releases import RABBITMQ_OF_DEBIAN

SECRET_NAME = re.compile(
    r"(^|_)(password|passphrase|secret|token|cookie|gossip_key|encryption_key|secret_key|credential)s?$|^gateway_api_key$"
)
EXAMPLE = re.compile(
    r"change[-_ ]?(me|it|this)|example|placeholder|replace[-_ ]?(me|this)|your[-_ ](secret|password)|^<.*>$"
    r"|^(insert|todo|fixme|dummy|x{4,})\b"
    r"|^(secret|password|passphrase|admin|guest|root|default|test|letmein|qwerty|hunter2|correcthorsebatterystaple)[\d!._-]*$",
    re.IGNORECASE,
)
REFERENCE = re.compile(r"^\{\{\s*(\w+)\s*\}\}$")
MINIMUM_LENGTH = 16
MAKE_ONE = "Store a random value of 32 characters in Ansible Vault (openssl rand -hex 16)."

BROKEN = "contains a line break or another control character"
SPACED = "starts or ends with whitespace, which some programs strip and others keep"
WITHOUT_BREAK = (
    "Store the secret without that character. In YAML, use `|-` instead of `|`, which appends a line break. With "
    "`ansible-vault encrypt_string`, use `printf %s …` instead of `echo`, which also appends a line break."
)

#: What isn't a plain password: how it must look and how to make one.
UUID_SECRETS = ("platform_consul_management_token", "consul_management_token")
KEY_SECRETS = ("consul_gossip_key",)

#: Passwords of accounts that another role creates, which a random value would not match.
EXISTING_SECRETS = {
    "grafana_metrics_password": "Set it to the password of the metrics server. With VictoriaMetrics, use "
    '"{{ victoriametrics_password }}". Otherwise, use "{{ prometheus_password }}".',
    "agent_registry_password": "Set it to the password of the registry. For the platform's own registry, use "
    '"{{ registry_password }}".',
    "celery_redis_password": 'Set it to the password of celery_redis_user, by default "{{ redis_application_password }}".',
    **{
        f"agent_{server}_password": f"{MAKE_ONE} If agent_{server}_user is application, use "
        f'"{{{{ {server}_application_password }}}}" instead.'
        for server in ("rabbitmq", "redis")
    },
}

#: Secrets that a role can't do without, for specs that leave the choice to their defaults.
ROLE_SECRETS = {
    "consul": ("platform_consul_management_token", "consul_gossip_key"),
    "pki": ("pki_ca_passphrase",),
    "rabbitmq": ("rabbitmq_erlang_cookie", "rabbitmq_admin_password", "rabbitmq_application_password"),
    "redis": ("redis_admin_password", "redis_replication_password", "redis_application_password"),
    "patroni": (
        "patroni_superuser_password",
        "patroni_replication_password",
        "patroni_rewind_password",
        "patroni_rest_password",
        "patroni_application_password",
    ),
    "pgbouncer": ("pgbouncer_auth_password",),
}

#: Consul minor -> Envoy minors that its release notes support.
ENVOY_OF_CONSUL = {
    (1, 22): ("1.38", "1.37", "1.36", "1.35", "1.34", "1.33", "1.32"),  # the changelog drops only 1.31
    (1, 21): ("1.38", "1.37", "1.35"),
    (1, 20): ("1.33", "1.32", "1.31", "1.30"),
    (1, 19): ("1.33", "1.32", "1.29", "1.28", "1.27", "1.26"),
    (1, 18): ("1.33", "1.32", "1.31", "1.30", "1.29", "1.28", "1.27", "1.26", "1.25"),
    (1, 17): ("1.27", "1.26", "1.25", "1.24"),
    (1, 16): ("1.26", "1.25", "1.24", "1.23"),
    (1, 15): ("1.25", "1.24", "1.23", "1.22"),
    (1, 14): ("1.24", "1.23", "1.22", "1.21"),
}

ANSIBLE_MINIMUM = (2, 19)

MIRRORING_KEYS = ("ha-mode", "ha-params", "ha-sync-mode", "ha-promote-on-shutdown", "ha-promote-on-failure")
MIRRORING_REMEDY = (
    "Set rabbitmq_mirrored_queues to false and remove ha-mode and ha-params from the policies. The platform uses "
    "quorum queues, which are already replicated."
)

#: Debian release -> RabbitMQ that it ships.


def ansible_version(inventory: Inventory) -> list[Problem]:
    version = version_tuple(inventory.ansible_version)
    if not version or version[:2] >= ANSIBLE_MINIMUM:
        return []
    least = ".".join(map(str, ANSIBLE_MINIMUM))
    return [
        Problem(
            f"The controller has ansible-core {inventory.ansible_version}, but the collection requires {least} or "
            "later.",
            "the controller",
            f"Use the checkout's .venv (make lab creates it), or install ansible-core>={least}.",
        )
    ]


def is_secret(inventory: Inventory, name: str) -> bool:
    if SECRET_NAME.search(name):
        return True
    role = owning_role(name, inventory.roles)
    return bool(role and inventory.roles[role].options.get(name, {}).get("no_log"))


def _needs_vault_password(reason: str) -> bool:
    """Whether decryption failed. A variable or a file that has such a word in its name doesn't count."""
    words = r"(?<![\w'/.-])(undecryptable|decrypt(ion)?|vault (secrets?|password))(?![\w'/-])"
    return re.search(words, reason, re.IGNORECASE) is not None


def untemplatable(inventory: Inventory) -> list[Problem]:
    """One entry per cause: a name that isn't there takes everything with it that refers to it."""
    causes: dict[str, dict[str, None]] = {}
    for host in inventory.hosts.values():
        for name, reason in host.failed.items():
            if reason == "'platform_address' is undefined":
                continue  # the rule about addresses says it
            causes.setdefault(reason, {}).setdefault(name)
    problems = []
    for host in inventory.hosts.values():
        for reason in dict.fromkeys(host.failed.values()):
            if reason not in causes:
                continue
            names = list(causes[reason])
            text = f"{', '.join(names)} can't be evaluated: {reason}."
            problems.append(
                Problem(
                    text,
                    host.where(*names),
                    "Pass the vault password with --ask-vault-pass or --vault-password-file."
                    if _needs_vault_password(reason)
                    else "Define the missing variable for this host in the inventory, or correct the expression.",
                    (host.name,),
                )
            )
    return problems


def required(inventory: Inventory) -> list[Problem]:
    """Options that a role of the host requires, and shared variables that its defaults need."""
    problems = []
    for host in inventory.hosts.values():
        wanted: dict[str, str] = {}
        for role in host.roles:
            spec = inventory.roles.get(role)
            if role in CALLED_ROLES:
                continue
            for name, option in (spec.options if spec else {}).items():
                if option.get("required") and not (
                    name in spec.defaults and name not in host.defaults
                ):  # else its default's cause is
                    wanted.setdefault(name, f"the role {role} requires it")
            if role == "redis" and host.get("redis_mode") == "sentinel":
                wanted.setdefault("redis_sentinel_password", "sentinel mode requires it")
            for name in ROLE_SECRETS.get(role, ()):
                if not spec or not spec.options or name in spec.options or name.startswith("platform_"):
                    wanted.setdefault(name, f"the role {role} requires it")
        for name, option in host.missing.items():
            wanted.setdefault(name, f"the default of {option} refers to it")
        wanted.pop("platform_address", None)  # the rule about addresses says it
        for name, reason in wanted.items():
            if name in host.failed or host.get(name) not in (None, ""):
                continue
            if name in host.defaults and name not in host.values and not is_secret(inventory, name):
                continue
            if is_secret(inventory, name) and _is_text(inventory, name):
                what, remedy = f"The secret {name} is missing: {reason}.", _make_one(name)
            else:
                what, remedy = f"{name} isn't set: {reason}.", _described(inventory, name)
            problems.append(Problem(what, host.where(name), remedy, (host.name,)))
    return problems


def empty_values(inventory: Inventory) -> list[Problem]:
    """A name without a value is defined, so neither `required` nor a role's `default` filter notices it."""
    return [
        Problem(
            f"{name} is empty.",
            host.where(name),
            "Set a value, or remove the line if the variable has a default. CONTRIBUTING.md lists the shared "
            "variables.",
            (host.name,),
        )
        for host in inventory.hosts.values()
        for name in NEVER_EMPTY
        if name in host.values and (host.values[name] is None or not str(host.values[name]).strip())
    ]


def _is_text(inventory: Inventory, name: str) -> bool:
    """Passwords are; a list with passwords in it isn't made by a random value."""
    role = owning_role(name, inventory.roles)
    return not role or inventory.roles[role].options.get(name, {}).get("type", "str") == "str"


def _described(inventory: Inventory, name: str) -> str:
    role = owning_role(name, inventory.roles)
    option = inventory.roles[role].options.get(name, {}) if role else {}
    text = option.get("description", "")
    text = text[0] if isinstance(text, list) and text else text
    if text:
        text = re.sub(r"\b[A-Z]\(([^)]*)\)", r"\1", str(text)).strip().rstrip(".")
        return f"Set it in the inventory's group_vars ({option.get('type', 'str')}). {text}."
    return "Set it in the inventory's group_vars/all; CONTRIBUTING.md lists the shared variables."


def _make_one(name: str) -> str:
    if name in EXISTING_SECRETS:
        return EXISTING_SECRETS[name]
    if name in UUID_SECRETS:
        return "Store a random UUID in Ansible Vault (uuidgen)."
    if name in KEY_SECRETS:
        return "Store 32 random bytes, base64-encoded, in Ansible Vault (openssl rand -base64 32)."
    return MAKE_ONE


def _secrets(inventory: Inventory, host: Host):
    """Yields each secret of a host as (variable, path, value), including the passwords in lists of users."""
    for name, value in host.values.items():
        if name == "platform_identity_keys" and isinstance(value, list):
            yield from ((name, "", str(key)) for key in value)
        elif name == "platform_applications_key" and str(value).startswith("change-me"):
            yield name, "", str(value)  # only the placeholder is rejected, because a deployed key cannot be rotated
        elif isinstance(value, (dict, list)):
            for path, inner in _inner_secrets(value):
                yield name, path, inner
        elif is_secret(inventory, name) and isinstance(value, (str, int)) and not isinstance(value, bool):
            referred = REFERENCE.match(str(host.raw.get(name, "")))
            if not referred or not is_secret(inventory, referred[1]) or referred[1] not in host.values:
                yield name, "", str(value)  # otherwise it is told of under its own name


def _inner_secrets(value: Any, path: str = ""):
    if isinstance(value, dict):
        label = value.get("name")
        for key, inner in value.items():
            inner_path = f"{path}.{key}" if not label else f"{path}[{label}].{key}"
            if isinstance(inner, str) and SECRET_NAME.search(str(key)):
                yield inner_path, inner
            elif isinstance(inner, (dict, list)):
                yield from _inner_secrets(inner, inner_path)
    elif isinstance(value, list):
        for number, inner in enumerate(value):
            named = isinstance(inner, dict) and inner.get("name")
            yield from _inner_secrets(inner, path if named else f"{path}[{number}]")


def weak_secrets(inventory: Inventory) -> list[Problem]:
    problems = []
    seen: dict[tuple[str, str, str], str] = {}
    for host in inventory.hosts.values():
        for name, path, value in _secrets(inventory, host):
            if not value:
                continue  # missing, or switched off
            key = (name, path, value)
            if key not in seen:
                seen[key] = _weakness(inventory, name, value)
            if seen[key]:
                remedy = WITHOUT_BREAK if seen[key] in (BROKEN, SPACED) else _make_one(name)
                problems.append(
                    Problem(f"The secret {name}{path} {seen[key]}.", host.where(name), remedy, (host.name,))
                )
    return problems


def _weakness(inventory: Inventory, name: str, value: str) -> str:
    if re.search(r"[\x00-\x1f\x7f-\x9f\u2028\u2029]", value):
        return BROKEN
    if value != value.strip():
        return SPACED
    if EXAMPLE.search(value) or value in inventory.example_values:
        return "is an example value"
    if name in UUID_SECRETS:
        try:
            if uuid.UUID(value).int in (0, 2**128 - 1) or len(set(value) - {"-"}) < 4:
                return "is an example value"
        except ValueError:
            return "isn't a UUID, which Consul requires"
        return ""
    if name in KEY_SECRETS:
        try:
            key = base64.b64decode(value, validate=True)
        except (binascii.Error, ValueError):
            key = b""
        if len(key) != 32:
            return "isn't 32 bytes in base64, which Consul requires"
        return "is an example value" if len(set(key)) < 5 else ""
    if why := unreadable(name, value):
        return why
    if len(value) < MINIMUM_LENGTH:
        return f"is shorter than {MINIMUM_LENGTH} characters"
    if len(set(value)) < 6:
        return f"has only {len(set(value))} different characters"
    return ""


def reused_secrets(inventory: Inventory) -> list[Problem]:
    """One value under two names. A variable that refers to another one isn't meant."""
    problems, reported = [], set()
    for host in inventory.hosts.values():
        names: dict[str, str] = {}
        for name, _path, value in _secrets(inventory, host):
            if not value or "{{" in str(host.raw.get(name, "")):
                continue
            other = names.setdefault(value, name)
            pair = tuple(sorted((name, other)))
            if other != name and pair not in reported and not EXAMPLE.search(value):
                reported.add(pair)
                problems.append(
                    Problem(
                        f"The secrets {pair[0]} and {pair[1]} have the same value.",
                        host.where(*pair),
                        "Use a different value for each secret.",
                    )
                )
    return problems


def unknown_variables(inventory: Inventory) -> list[Problem]:
    """A variable with a role's prefix that the role doesn't have: its setting would silently be ignored."""
    problems = []
    verdicts: dict[str, tuple[str, str] | None] = {}
    all_roles = (*KNOWN_ROLES, *inventory.roles)
    for host in inventory.hosts.values():
        for name in host.raw:
            if name not in verdicts:
                verdicts[name] = _unknown(inventory, name, all_roles)
            if verdicts[name]:
                what, remedy = verdicts[name]
                problems.append(Problem(what, host.where(name), remedy, (host.name,)))
    return problems


def _unknown(inventory: Inventory, name: str, all_roles: tuple[str, ...]) -> tuple[str, str] | None:
    if name.startswith("platform_"):
        known, owner = {*PLATFORM_VARIABLES, *inventory.platform_names}, "the platform"
    elif name.startswith("gateway_"):
        known, owner = set(GATEWAY_VARIABLES), "the gateways"
    elif name.startswith("preflight_"):
        known, owner = set(SETTINGS), "preflight"
    else:
        role = owning_role(name, all_roles)
        if not role or role not in inventory.roles or not inventory.roles[role].names:
            return None
        known, owner = set(inventory.roles[role].names), f"the role {role}"
    if name in known:
        return None
    meant = nearest(name, known, cutoff=0.6)
    remedy = (
        f"Did you mean {meant}?"
        if meant
        else f"Remove the variable. See the documentation for the variables of {owner}."
    )
    return f"The variable {name} is unknown to {owner} and would be ignored.", remedy


def tls_pairs(inventory: Inventory) -> list[Problem]:
    """A certificate of one's own needs its own key; the default key belongs to the default certificate."""
    problems = []
    for host in inventory.hosts.values():
        for name, value in host.values.items():
            match = re.match(r"(?!.*_ca_)(.*_)(cert|certificate|key|private_key)(_file|_path)$", name)
            if not match or not value:
                continue
            start, kind, end = match.groups()
            wanted = {
                "cert": ("key", "private_key"),
                "certificate": ("key", "private_key"),
                "key": ("cert", "certificate"),
                "private_key": ("cert", "certificate"),
            }[kind]
            names = [f"{start}{part}{end}" for part in wanted]
            if any(host.values.get(other) for other in names):
                continue
            known = {option for spec in inventory.roles.values() for option in spec.names} | set(PLATFORM_VARIABLES)
            if name in known and not any(other in known for other in names):
                continue  # HAProxy's key is beside the certificate
            if kind in ("key", "private_key") and not any(other in known for other in names):
                continue  # a key on its own, such as an SSH key
            other = next((candidate for candidate in names if candidate in known), names[0])
            this, that = ("TLS certificate", "key") if kind.startswith("cert") else ("TLS key", "certificate")
            problems.append(
                Problem(
                    f"{name} specifies a {this}, but {other} is not set.",
                    host.where(name),
                    f"Set {other} to the matching {that}, or remove {name} to use the platform's certificate.",
                    (host.name,),
                )
            )
    return problems


def number(host: Host, *names: str, default: float) -> float | None:
    """The first of several spellings that has a value, as a number; None if it is none."""
    value = host.first(*names, default=default)
    try:
        return float(value)
    except (TypeError, ValueError):
        return None  # its type is reported elsewhere


def consul_envoy(inventory: Inventory) -> list[Problem]:
    problems = []
    for host in inventory.hosts.values():
        envoy, consul = host.get("envoy_version"), host.get("consul_version")
        if not envoy or not consul or host.get("envoy_ignore_compatibility") is True:
            continue
        supported = ENVOY_OF_CONSUL.get(version_tuple(consul)[:2])
        minor = ".".join(map(str, version_tuple(envoy)[:2]))
        if supported is None or minor in supported:
            continue
        fitting = [
            ".".join(map(str, release)) for release, minors in sorted(ENVOY_OF_CONSUL.items()) if minor in minors
        ]
        other_consul = f"Set consul_version to a {' or '.join(fitting)} release, or set" if fitting else "Set"
        problems.append(
            Problem(
                f"Envoy {envoy} isn't supported by Consul {consul}, which supports Envoy {', '.join(supported)}.",
                host.where("envoy_version", "consul_version"),
                f"{other_consul} envoy_version to a {supported[0]} release, with its envoy_artifact_url and "
                "envoy_artifact_sha256. If you have tested this combination, set envoy_ignore_compatibility: true.",
                (host.name,),
                warning="envoy_version" not in host.values,  # existing meshes run with the role's default
            )
        )
    return problems


def mirrored_queues(inventory: Inventory) -> list[Problem]:
    """Mirroring was removed in RabbitMQ 4.0: such a policy is accepted and does nothing."""
    problems = []
    for host in inventory.members("rabbitmq"):
        asking = mirroring_asked_by(host)
        release = str(host.facts.get("distribution_major_version") or inventory.setting("preflight_debian_release"))
        version = host.get("rabbitmq_version") or RABBITMQ_OF_DEBIAN.get(release, "")
        if not asking or version_tuple(version) < (4,):
            continue
        problems.append(
            Problem(
                f"Mirrored queues are enabled by {' and '.join(asking.values())}, but RabbitMQ 4.0 removed them "
                f"(this host would run {version}). Messages would not be replicated.",
                host.where(*asking),
                MIRRORING_REMEDY,
                (host.name,),
            )
        )
    return problems


def mirroring_asked_by(host: Host) -> dict[str, str]:
    """Which of a host's variables ask for mirrored queues, and what to call that."""
    asking = {}
    if host.get("rabbitmq_mirrored_queues") is True:
        asking["rabbitmq_mirrored_queues"] = "rabbitmq_mirrored_queues"
    policies = mirroring_policies(host.get("rabbitmq_policies"))
    if policies:
        asking["rabbitmq_policies"] = f"the {'policies' if len(policies) > 1 else 'policy'} {', '.join(policies)}"
    return asking


def mirroring_policies(policies: Any) -> list[str]:
    """Names of the policies that ask for mirroring; a list of policies, or a dict by name."""
    if isinstance(policies, dict):
        policies = [dict(policy, name=name) for name, policy in policies.items() if isinstance(policy, dict)]
    names = []
    for number, policy in enumerate(policies if isinstance(policies, list) else []):
        if not isinstance(policy, dict):
            continue
        keys = set(policy)
        for part in ("definition", "tags", "arguments"):
            if isinstance(policy.get(part), dict):
                keys |= set(policy[part])
        if keys & set(MIRRORING_KEYS):
            names.append(str(policy.get("name", f"number {number + 1}")))
    return names


def gateway_engine(inventory: Inventory) -> list[Problem]:
    engines = sorted(role for role, variable in ROLE_CHOICES.items() if variable == "gateway_engine")
    return [
        Problem(
            f"gateway_engine is {str(host.get('gateway_engine'))!r}, which is not a supported gateway.",
            host.where("gateway_engine"),
            f"Use one of {', '.join(engines)}. The default is kong.",
            (host.name,),
        )
        for host in inventory.members("gateways")
        if host.get("gateway_engine", engines[0]) not in engines
    ]


def _about_callers(inventory: Inventory, consumers: Any) -> tuple[str, str] | None:
    if not consumers and inventory.members("agents"):
        return (
            "gateway_routes has no consumers, so authentication is off: any client that reaches the gateways can "
            "submit tasks for any tenant.",
            "Add consumers to gateway_routes to require API keys (docs/run/routes.md#api-keys).",
        )
    if consumers and not inventory.members("load_balancers"):
        return (
            "gateway_routes has consumers, but the group load_balancers is empty. The gateways check the SHA-256 "
            "digest of each API key, and a load balancer must compute that digest.",
            "Add two hosts to the group load_balancers. Alternatively, configure your own load balancer to send the "
            "digest in the header X-Key-Digest, as lower-case hexadecimal (docs/lookup/gateway.md#your-own-load-balancers).",
        )
    return None


def gateway_table(inventory: Inventory) -> list[Problem]:
    """The routes that the gateways' engines are made from, whichever it is. The table is the same for many hosts and examined once."""
    problems = []
    examined: dict[str, list[tuple[str, str, str]]] = {}
    for host in inventory.members("gateways"):
        if "gateway_routes" in host.failed:
            continue
        table = host.get("gateway_routes")
        if table is None:
            problems.append(
                Problem(
                    "gateway_routes isn't set, so the gateways would have no routes.",
                    host.where("gateway_routes"),
                    "Set it for the group gateways (docs/lookup/gateway.md).",
                    (host.name,),
                )
            )
            continue
        if not examined and (concern := _about_callers(inventory, isinstance(table, dict) and table.get("consumers"))):
            problems.append(Problem(concern[0], host.where("gateway_routes"), concern[1], (host.name,), warning=True))
        key = repr((table, host.applications))
        if key not in examined:
            fabio = [{"platform_address": member.address} for member in inventory.members("fabio")]
            try:
                application_routes.read(table, host.applications, fabio)
                examined[key] = []
            except WrongTable as wrong:
                examined[key] = [(found.what, found.where, found.remedy) for found in wrong.problems]
        for what, where, remedy in examined[key]:
            if any(remedy == planned.what for planned in inventory.application_problems):
                continue  # the application's plan reports the same invalid route
            origin = host.origins.get("applications" if where.startswith("applications") else "gateway_routes")
            place = f"{where} ({origin})" if origin else where
            problems.append(Problem(what, f"variable {place}", remedy, (host.name,)))
    return problems


def celery_workers(inventory: Inventory) -> list[Problem]:
    """Queues, routes and pools of the workers, and whether the broker declares what they expect."""
    problems = []
    seen: dict[str, list[celery_plan.Finding]] = {}
    brokers = inventory.members("rabbitmq")
    for host in inventory.hosts.values():
        if "celery" not in host.roles:
            continue
        keys = ("queues", "routes", "pools", "partitions", "partition_pattern", "partition_priority", "include")
        settings = {key: host.get(f"celery_{key}") for key in keys}
        identity = repr(settings)
        if identity not in seen:
            topology = brokers[0].get("rabbitmq_topology") if brokers else None
            seen[identity] = celery_plan.examine(settings) + celery_plan.undeclared(settings, topology)
        for found in seen[identity]:
            variable = re.split(r"[\[,]", found.where)[0]
            place = f"{found.where} ({host.origins[variable]})" if variable in host.origins else found.where
            problems.append(Problem(found.what, f"variable {place}", found.remedy, (host.name,)))
    return problems


def scaling_rules(inventory: Inventory) -> list[Problem]:
    """The autoscaler's rules, judged as it judges them itself."""
    problems = []
    for host in inventory.hosts.values():
        if "autoscaler" not in host.roles or "autoscaler_rules" in host.failed:
            continue
        try:
            rules = parse_rules(host.get("autoscaler_rules"), "autoscaler_rules")
        except WrongRules as wrong:
            problems += [
                Problem(
                    what,
                    host.where("autoscaler_rules"),
                    "Correct the rule (docs/run/workers.md).",
                    (host.name,),
                )
                for what in wrong.problems
            ]
            continue
        problems += [
            Problem(
                f"autoscaler_rules.{service} has a CPU target of {metric.target:g} % of the limit, so the service "
                "would always run at its maximum number of replicas.",
                host.where("autoscaler_rules"),
                f"CPU thresholds are percentages: write {metric.target * 100:g}, not {metric.target:g}.",
                (host.name,),
            )
            for service, rule in rules.items()
            for metric in rule.metrics
            if metric.kind == "cpu" and metric.up <= 1
        ]
    return problems


def worker_rules(inventory: Inventory) -> list[Problem]:
    """The same of workers on hosts, and whether there are such workers. The usual rules are for whichever of theirs there are."""
    problems = []
    variable = "autoscaler_worker_rules"
    bounds, queues = _tasks_at_once(inventory)
    for host in inventory.hosts.values():
        if "autoscaler" not in host.roles or variable not in host.values:
            continue
        remedy = "Correct the rule (docs/run/workers.md)."
        try:
            rules = parse_worker_rules(host.get(variable), variable)
        except WrongRules as wrong:
            found = list(wrong.problems)
        else:
            found = [problem for name, rule in rules.items() for problem in _follows(name, rule, bounds, queues)]
            remedy = (
                "Match the rule to the pools and their concurrency in celery_pools, and to the queues in celery_queues."
            )
        problems += [Problem(what, host.where(variable), remedy, (host.name,)) for what in found]
    return problems


def _tasks_at_once(inventory: Inventory) -> tuple[dict[str, tuple[int, int]], set[str]]:
    """The fewest and the most of each pool, of all hosts together; and the queues that workers know."""
    bounds: dict[str, tuple[int, int]] = {}
    queues: set[str] = set()
    for host in inventory.hosts.values():
        if "celery" not in host.roles:
            continue
        settings = {key: host.get(f"celery_{key}") for key in celery_plan.SETTINGS}
        try:
            workers = celery_plan.plan(settings, host.name)
        except celery_plan.CannotPlan:
            continue  # the rule about workers says it
        for worker in workers:
            before = (0, 0) if worker.together else bounds.get(worker.name, (0, 0))
            bounds[worker.name] = before[0] + worker.tasks_least, before[1] + worker.tasks_most
            queues.update(worker.queues)
    return bounds, queues


def _follows(name: str, rule: ServiceRules, bounds: dict[str, tuple[int, int]], queues: set[str]) -> list[str]:
    pool = name.removeprefix(WORKERS)
    rule_name = f"autoscaler_worker_rules.{pool}"
    if pool not in bounds:
        return [
            f"{rule_name} refers to a worker pool that no host runs. Existing pools: "
            f"{', '.join(sorted(bounds)) or 'none'}."
        ]
    least, most = bounds[pool]
    found = []
    if least == most:
        found.append(
            f"{rule_name} has no effect: the pool {pool} has no concurrency_max, so its concurrency is fixed at "
            f"{least}."
        )
    elif rule.maximum < least or rule.minimum > most:
        found.append(
            f"{rule_name} sets a concurrency of {rule.minimum} to {rule.maximum}, but the pool {pool} supports "
            f"{least} to {most} across all hosts."
        )
    wanted = {pattern for metric in rule.metrics if metric.virtual_host == "/" for pattern in metric.queues}
    missing = sorted(pattern for pattern in wanted if not any(fnmatchcase(queue, pattern) for queue in queues))
    if missing:
        found.append(f"{rule_name} refers to the queue {', '.join(missing)}, which no worker consumes.")
    return found


def partitioned_tables(inventory: Inventory) -> list[Problem]:
    """Ranges that overlap or run backwards, judged as the module does it that makes them."""
    problems = []
    for host in inventory.members("postgresql"):
        tables = host.get("patroni_partitioned_tables")
        for table in tables if isinstance(tables, list) else []:
            try:
                declared(table)
            except Refused as wrong:
                found = wrong.problems
            except (KeyError, AttributeError):
                continue  # the rule about types says it
            except (TypeError, ValueError):
                found = [f"The partition settings of {table['table']} contain a string where an integer is required"]
            else:
                continue
            problems += [
                Problem(
                    f"{what.rstrip('.')}.",
                    host.where("patroni_partitioned_tables"),
                    "Correct the table's declaration.",
                    (host.name,),
                )
                for what in found
            ]
    return problems


#: The platform's own registry, as the role docker trusts it.
OWN_REGISTRY = "registry.service.consul"


def agent_image(inventory: Inventory) -> list[Problem]:
    """Whether an image of a registry can be had there."""
    problems = []
    registries = inventory.members("registry")
    published = registries[0].get("registry_images") if registries else []
    names = [image.get("name") for image in published if isinstance(image, dict)] if isinstance(published, list) else []
    for host in inventory.hosts.values():
        if "agent" not in host.roles or host.get("agent_image_source") != "registry":
            continue
        image = str(host.get("agent_image") or "")
        registry, _slash, name = image.partition("/")
        registry = registry if "agent_image" in host.values else OWN_REGISTRY
        if registry.partition(":")[0] != OWN_REGISTRY:
            continue
        if not registries:
            problems.append(
                Problem(
                    f"agent_image is in {registry}, but the group registry has no hosts.",
                    host.where("agent_image"),
                    "Add at least two hosts to the group registry, use an image from another registry, or set "
                    "agent_image_source to artifact.",
                    (host.name,),
                )
            )
        elif "agent_image" in host.values and "@" not in name and name not in names:  # `site` publishes its own
            meant = nearest(name, [str(each) for each in names])
            problems.append(
                Problem(
                    f"agent_image refers to {name} in {registry}, but registry_images doesn't list that image.",
                    host.where("agent_image"),
                    f"Add the image to registry_images{f', or use {meant}' if meant else ''} (docs/run/workers.md).",
                    (host.name,),
                )
            )
    return problems


RULES = (
    ansible_version,
    untemplatable,
    required,
    empty_values,
    weak_secrets,
    reused_secrets,
    unknown_variables,
    tls_pairs,
    consul_envoy,
    mirrored_queues,
    gateway_engine,
    gateway_table,
    celery_workers,
    scaling_rules,
    worker_rules,
    partitioned_tables,
    agent_image,
)

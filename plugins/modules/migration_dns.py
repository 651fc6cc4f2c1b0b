#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Let a name lead to other addresses, and see that every server of its zone says so."""

from __future__ import annotations

DOCUMENTATION = r"""
module: migration_dns
short_description: Point a DNS name at new addresses
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Replaces the A and AAAA records of a name with one atomic dynamic update (RFC 2136), so the name always resolves.
  - Then polls every server in O(servers) until all of them return the new addresses.
requirements: [dnspython]
options:
  name:
    description: Fully qualified DNS name to change.
    type: str
    required: true
  zone:
    description: DNS zone of the name. The default is the part of the name after the first dot.
    type: str
  servers:
    description: Addresses of all authoritative servers of the zone. Append C(:PORT) for a port other than 53. Updates are sent to the first server.
    type: list
    elements: str
    required: true
  addresses:
    description: New addresses of the name. IPv4 and IPv6 addresses can be mixed.
    type: list
    elements: str
    required: true
  ttl:
    description: TTL of the records, in seconds.
    type: int
    default: 60
  ipv6_ttl:
    description: TTL of the AAAA records, in seconds. The default is O(ttl).
    type: int
  key_name:
    description: Name of the TSIG key that signs the update.
    type: str
  key_secret:
    description: Secret of the TSIG key, in base64.
    type: str
  key_algorithm:
    description: Algorithm of the TSIG key.
    type: str
    default: hmac-sha256
    choices: [hmac-sha256, hmac-sha384, hmac-sha512]
  wait_seconds:
    description: How long to wait for the change to propagate to the other servers.
    type: int
    default: 60
  only_try:
    description: Whether to only test that updates are permitted. The test creates and deletes a TXT record under the name.
    type: bool
    default: false
attributes:
  check_mode: {support: partial, description: Reports whether the addresses would change., details: Does not test whether the server permits the update.}
  diff_mode: {support: full, description: Shows the addresses.}
"""

EXAMPLES = r"""
- name: Point the API name at the new load balancers
  sutazai.platform.migration_dns:
    name: api.example.com
    servers: [10.0.0.2, 10.0.0.3]
    addresses: [10.20.0.60]
    key_name: migration
    key_secret: "{{ vault_dns_key }}"
"""

RETURN = r"""
done:
  description: Always V(true), because the module fails if it cannot finish.
  returned: always
  type: bool
says:
  description: Messages that describe the result.
  returned: always
  type: list
  elements: str
evidence:
  description: The addresses before and after the change.
  returned: always
  type: dict
previous:
  description: The values of O(addresses), O(ttl) and O(ipv6_ttl) that restore the records from before the change.
  returned: unless O(only_try) is set
  type: dict
"""

import time
from collections.abc import Callable
from ipaddress import ip_address
from typing import Any

from ansible.module_utils.basic import AnsibleModule, missing_required_lib
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped

try:
    import dns.exception
    import dns.message
    import dns.name
    import dns.query
    import dns.rcode
    import dns.rdatatype
    import dns.tsig
    import dns.tsigkeyring
    import dns.update
except ImportError:
    dns = None  # type: ignore[assignment]  # main() reports the missing library

TIMEOUT_SECONDS = 5
TRIAL = "_sutazai-migration"


def asked(server: str, what: Callable[..., Any]) -> Any:
    """`what` with the server's address and port."""
    host, _colon, port = server.rpartition(":") if server.count(":") == 1 or "]" in server else (server, "", "53")
    try:
        return what(host.strip("[]"), int(port or 53))
    except dns.tsig.PeerError as error:
        raise Stopped(
            f"the DNS server {server} rejected the TSIG key: {error} Check that migration_dns_key_name, "
            "migration_dns_key_secret and migration_dns_key_algorithm match the server's key."
        ) from error
    except (OSError, dns.exception.DNSException) as error:
        raise Stopped(f"the request to the DNS server {server} failed: {error or type(error).__name__}.") from error


class Name:
    def __init__(self, given: dict[str, Any]) -> None:
        self.given, self.servers = given, given["servers"]
        self.name = dns.name.from_text(given["name"])
        self.zone = dns.name.from_text(given["zone"]) if given["zone"] else self.name.parent()
        if not self.name.is_subdomain(self.zone):
            raise Stopped(f"the name {given['name']} is not in the zone {given['zone']}. Correct migration_dns_zone.")
        self.key: dict[str, Any] = (
            {
                "keyring": dns.tsigkeyring.from_text({given["key_name"]: given["key_secret"]}),
                "keyalgorithm": dns.name.from_text(given["key_algorithm"]),
            }
            if given["key_name"]
            else {}
        )

    def record_sets(self, server: str, kind: str) -> list[Any]:
        query = dns.message.make_query(self.name, kind)
        # By TCP, so that no answer is cut short.
        answer = asked(server, lambda host, port: dns.query.tcp(query, host, TIMEOUT_SECONDS, port))
        if answer.rcode() not in (dns.rcode.NOERROR, dns.rcode.NXDOMAIN):
            raise Stopped(f"the DNS server {server} returned {dns.rcode.to_text(answer.rcode())} for {self.name}.")
        wanted = dns.rdatatype.from_text(kind)
        return [part for part in answer.answer if part.rdtype == wanted]

    def records(self, server: str, kind: str) -> list[str]:
        return sorted(str(row) for part in self.record_sets(server, kind) for row in part)

    def ttls(self) -> dict[str, int]:
        return {
            option: part.ttl
            for option, kind in (("ttl", "A"), ("ipv6_ttl", "AAAA"))
            for part in self.record_sets(self.servers[0], kind)
        }

    def addresses(self, server: str) -> list[str]:
        return [*self.records(server, "A"), *self.records(server, "AAAA")]

    def update(self, change: Callable[[Any], None]) -> None:
        update = dns.update.UpdateMessage(self.zone, **self.key)
        change(update)
        server = self.servers[0]
        answer = asked(server, lambda host, port: dns.query.tcp(update, host, TIMEOUT_SECONDS, port))
        if answer.rcode() != dns.rcode.NOERROR:
            raise Stopped(
                f"the DNS server {server} rejected the update of {self.name} in the zone {self.zone}: "
                f"{dns.rcode.to_text(answer.rcode())}. Configure the zone to allow updates with the key in "
                "migration_dns_key_name."
            )

    def examine(self) -> None:
        if alias := self.records(self.servers[0], "CNAME"):
            raise Stopped(
                f"{self.name} is a CNAME for {alias[0]}. Set migration_dns_name to the CNAME's target, or "
                "replace the CNAME with address records."
            )
        for server in self.servers:
            self.addresses(server)
        trial = dns.name.from_text(TRIAL, self.name)
        self.update(lambda update: update.replace(trial, 60, "TXT", "tried"))
        self.update(lambda update: update.delete(trial, "TXT"))

    def change(self) -> None:
        def exchange(update: Any) -> None:
            ipv6_ttl = self.given["ttl"] if self.given["ipv6_ttl"] is None else self.given["ipv6_ttl"]
            for kind, version, ttl in (("A", 4, self.given["ttl"]), ("AAAA", 6, ipv6_ttl)):
                update.delete(self.name, kind)
                for address in self.given["addresses"]:
                    if ip_address(address).version == version:
                        update.add(self.name, ttl, kind, address)

        self.update(exchange)

    def behind(self, wanted: list[str]) -> list[str]:
        """Servers that don't say it, after as long as they may take."""
        ends = time.monotonic() + self.given["wait_seconds"]
        while True:
            late = [server for server in self.servers if sorted(self.addresses(server)) != wanted]
            if not late or time.monotonic() > ends:
                return late
            time.sleep(1)


def work(given: dict[str, Any], check: bool) -> dict[str, Any]:
    name = Name(given)
    told = {"done": True, "says": [], "evidence": {}, "changed": False}
    if given["only_try"]:
        if not check:
            name.examine()
        return told
    wanted, before = sorted(given["addresses"]), sorted(name.addresses(given["servers"][0]))
    previous = {"addresses": before, **name.ttls()}
    if before != wanted and not check:
        name.change()
    if not check and (late := name.behind(wanted)):
        raise Stopped(
            f"these DNS servers do not return the new addresses of {given['name']} yet: {', '.join(late)}. Run this again."
        )
    return {
        **told,
        "changed": before != wanted,
        "says": [f"{given['name']} resolves to {' and '.join(wanted) or 'no address'}."],
        "evidence": {"before": before, "after": wanted},
        "previous": previous,
        "diff": {"before": "\n".join(before) + "\n", "after": "\n".join(wanted) + "\n"},
    }


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "zone": {"type": "str"},
            "servers": {"type": "list", "elements": "str", "required": True},
            "addresses": {"type": "list", "elements": "str", "required": True},
            "ttl": {"type": "int", "default": 60},
            "ipv6_ttl": {"type": "int"},
            "key_name": {"type": "str", "no_log": False},
            "key_secret": {"type": "str", "no_log": True},
            "key_algorithm": {
                "type": "str",
                "default": "hmac-sha256",
                "choices": ["hmac-sha256", "hmac-sha384", "hmac-sha512"],
                "no_log": False,
            },
            "wait_seconds": {"type": "int", "default": 60},
            "only_try": {"type": "bool", "default": False},
        },
        required_together=[("key_name", "key_secret")],
        supports_check_mode=True,
    )
    if dns is None:
        module.fail_json(msg=missing_required_lib("dnspython"))
    for address in module.params["addresses"]:
        try:
            ip_address(address)
        except ValueError:
            module.fail_json(
                msg=f"{address} is not an IP address. List the new platform's addresses in migration_dns_addresses."
            )
    try:
        module.exit_json(**work(module.params, module.check_mode))
    except Stopped as failure:
        module.fail_json(msg=str(failure))


if __name__ == "__main__":
    main()

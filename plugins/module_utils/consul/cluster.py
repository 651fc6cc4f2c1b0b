# Apache License 2.0 (see LICENSE)
"""Manages a Consul cluster's ACLs and Autopilot settings through the HTTP API."""

from __future__ import annotations

import time
from typing import Any
from urllib.parse import quote

from ansible_collections.sutazai.platform.plugins.module_utils.consul.api import (
    Answer,
    ConsulApi,
    Refused,
    Unreachable,
    patiently,
)
from ansible_collections.sutazai.platform.plugins.module_utils.consul.health import no_leader_problem
from ansible_collections.sutazai.platform.plugins.module_utils.consul.state import (
    MANAGEMENT_POLICY,
    accessor_of,
    accessors_of,
    autopilot_changes,
    in_force,
    is_management,
    other_token_message,
    place_for_another,
    policy_differs,
    token_differs,
    wanted_token,
)

# Another host's write that isn't visible yet, or the leader's caches after a bootstrap.
RACE_SECONDS = 15


class Cluster:
    """Applies the options of the module consul_cluster, and lists what it changed."""

    def __init__(self, parameters: dict[str, Any], check_mode: bool) -> None:
        self.parameters = parameters
        self.api = ConsulApi(parameters)
        self.act = not check_mode
        self.changes: list[str] = []

    def ask(self, method: str, path: str, body: object = None, anonymous: bool = False) -> Answer:
        response: Answer = patiently(lambda: self.api.request(method, path, body, anonymous), RACE_SECONDS)
        return response

    def wait_for_leader(self) -> None:
        deadline = time.monotonic() + (self.parameters["wait_seconds"] if self.act else 0)
        while True:
            last = no_leader_problem(self.api.url)
            try:
                if self.api.leader().ok:
                    return
            except Unreachable as error:
                if not self.act:
                    raise
                last = f"{error}. Check that consul.service is running, and see journalctl -u consul."
            if time.monotonic() >= deadline:
                raise Refused(last)
            time.sleep(0.5)

    def former(self, method: str, path: str, body: object = None, token: str = "") -> Answer:
        """Sends a request with the previous management token."""
        api = ConsulApi({**self.parameters, "token": token or self.parameters["former_token"]})
        response: Answer = patiently(lambda: api.request(method, path, body), RACE_SECONDS)
        return response

    def succeed(self) -> None:
        """Creates the management token with the previous one."""
        former = self.former("GET", "/v1/acl/token/self")
        if not former.ok or not is_management(former.data):
            return
        self.changes.append("created the new management token")
        if self.act:
            self.make_management_token(self.parameters["former_token"])

    def make_management_token(self, former_token: str) -> None:
        body = {
            "SecretID": self.parameters["token"],
            "Description": "Management",
            "Policies": [{"ID": MANAGEMENT_POLICY}],
        }
        answer = self.former("PUT", "/v1/acl/token", body, former_token)
        if not answer.ok and self.ask("GET", "/v1/acl/token/self").missing:
            self.api.demand(answer, "Creating the new management token failed")

    def retire_former_token(self) -> None:
        if not self.parameters["former_token"] or self.parameters["former_token"] == self.parameters["token"]:
            return
        found = self.former("GET", "/v1/acl/token/self")
        if not found.missing:
            accessor = self.api.demand(found, "Reading the previous management token failed").data["AccessorID"]
            self.changes.append("the previous management token removed")
            if self.act:
                self.api.demand(
                    self.ask("DELETE", f"/v1/acl/token/{accessor}"), "Removing the previous management token failed"
                )

    def bootstrap(self) -> bool:
        own = self.ask("GET", "/v1/acl/token/self")
        if own.missing and self.parameters["former_token"]:
            self.succeed()
            if self.changes and not self.act:
                return False
            own = self.ask("GET", "/v1/acl/token/self")
        if own.missing and self.parameters["bootstrap"]:
            if not self.act:
                self.changes.append("bootstrap the ACL system")
                return True
            answer = self.ask("PUT", "/v1/acl/bootstrap", {"BootstrapSecret": self.parameters["token"]}, anonymous=True)
            if answer.ok:
                self.changes.append("bootstrapped the ACL system")
                if answer.data["SecretID"] != self.parameters["token"]:
                    # Before 1.15 Consul chooses the first token itself.
                    self.make_management_token(answer.data["SecretID"])
                    path = f"/v1/acl/token/{answer.data['AccessorID']}"
                    self.api.demand(self.ask("DELETE", path), "Removing the initial bootstrap token failed")
                return True
            # Another client was first: with the same token (another host of this run), or long ago with another.
            deadline = time.monotonic() + RACE_SECONDS / 3
            while own.missing and time.monotonic() < deadline:
                time.sleep(0.5)
                own = self.ask("GET", "/v1/acl/token/self")
            if own.missing:
                raise Refused(other_token_message(self.api.url, answer.text))
        elif own.missing:
            raise Refused(
                f"The cluster at {self.api.url} does not recognize the management token (consul_management_token, by default "
                "platform_consul_management_token). Check the token, and run sutazai.platform.discovery to set up the servers with it."
            )
        self.api.demand(own, "Reading the management token failed")
        if not is_management(own.data):
            raise Refused(
                "The management token exists in the cluster but lacks the policy global-management. "
                "Set consul_management_token to a token that has this policy."
            )
        return False

    def autopilot(self) -> None:
        wanted = self.parameters["autopilot"]
        if not wanted:
            return
        for attempt in range(5):
            current = self.api.demand(
                self.ask("GET", "/v1/operator/autopilot/configuration"), "Reading the Autopilot configuration failed"
            ).data
            changes = autopilot_changes(current, wanted)
            if not changes:
                return
            if attempt == 0:
                self.changes.append(
                    f"autopilot: {', '.join(f'{key}={value}' for key, value in sorted(changes.items()))}"
                )
            if not self.act:
                return
            answer = self.ask(
                "PUT", f"/v1/operator/autopilot/configuration?cas={current['ModifyIndex']}", {**current, **changes}
            )
            if self.api.demand(answer, "Updating the Autopilot configuration failed").data is True:
                return
        raise Refused(
            "Updating the Autopilot configuration failed 5 times because another client changed it concurrently. Run the playbook again."
        )

    def policy(self, wanted: dict[str, Any]) -> None:
        path = f"/v1/acl/policy/name/{quote(wanted['name'], safe='')}"
        found = self.ask("GET", path)
        current = None if found.missing else self.api.demand(found, f"Reading policy {wanted['name']} failed").data
        if current and not policy_differs(current, wanted):
            return
        self.changes.append(f"policy {wanted['name']}")
        if not self.act:
            return
        body = {"Name": wanted["name"], "Description": wanted["description"], "Rules": wanted["rules"]}
        if current:
            self.api.demand(
                self.ask("PUT", f"/v1/acl/policy/{current['ID']}", {**body, "ID": current["ID"]}),
                f"Updating policy {wanted['name']} failed",
            )
            return
        answer = self.api.put("/v1/acl/policy", body)
        if not answer.ok and not self.ask("GET", path).ok:
            self.api.demand(answer, f"Creating policy {wanted['name']} failed")

    def remove_policy(self, name: str, going: set[str]) -> None:
        found = self.ask("GET", f"/v1/acl/policy/name/{quote(name, safe='')}")
        if found.missing:
            return
        policy = self.api.demand(found, f"Reading policy {name} failed").data["ID"]
        users = self.api.demand(
            self.ask("GET", f"/v1/acl/tokens?policy={policy}"), f"Listing the tokens of policy {name} failed"
        ).data
        if {user["AccessorID"] for user in users} - going:
            return
        self.changes.append(f"policy {name} removed")
        if self.act:
            self.api.demand(self.api.delete(f"/v1/acl/policy/{policy}"), f"Removing policy {name} failed")

    def write_token(self, path: str, wanted: dict[str, Any], current: dict[str, Any] | None) -> Answer:
        if current:
            return self.ask("PUT", path, {**wanted, "SecretID": current["SecretID"]})
        answer = self.api.put("/v1/acl/token", wanted)
        if answer.ok:
            return answer
        # Another host may have made it in between.
        found = self.ask("GET", path)
        return found if found.ok else answer

    def find_tokens(self, name: str) -> list[dict[str, Any]]:
        answers = [self.ask("GET", f"/v1/acl/token/{accessor}") for accessor in accessors_of(name)]
        return [
            self.api.demand(answer, f"Reading token {name} failed").data for answer in answers if not answer.missing
        ]

    def remove_tokens(self, name: str, tokens: list[dict[str, Any]], text: str) -> None:
        for token in tokens:
            self.changes.append(text)
            if self.act:
                self.api.demand(
                    self.api.delete(f"/v1/acl/token/{token['AccessorID']}"), f"Removing token {name} failed"
                )

    def token(self, asked: dict[str, Any]) -> dict[str, str]:
        name = asked["name"]
        found = self.find_tokens(name)
        if asked["state"] == "absent":
            self.remove_tokens(name, found, f"token {name} removed")
            return {"accessor_id": accessor_of(name), "secret_id": ""}
        wanted, current = wanted_token(asked), in_force(found)
        another = place_for_another(found, name, self.parameters["reissue_before"])
        if another:
            current = None
        accessor = another or (current or {}).get("AccessorID") or accessor_of(name)
        if current is None or token_differs(current, wanted):
            self.changes.append(f"token {name} reissued" if another else f"token {name}")
            if self.act:
                answer = self.write_token(f"/v1/acl/token/{accessor}", {**wanted, "AccessorID": accessor}, current)
                current = self.api.demand(answer, f"Creating token {name} failed").data
        if self.parameters["retire_former"]:
            others = [token for token in found if current and token["AccessorID"] != current["AccessorID"]]
            self.remove_tokens(name, others, f"old token {name} removed")
        return {"accessor_id": accessor, "secret_id": (current or {}).get("SecretID", "")}

    def version(self) -> str:
        response = self.ask("GET", "/v1/agent/version")
        if response.missing:  # the endpoint exists since 1.15
            return "1.14"
        return str(self.api.demand(response, "Reading the Consul version failed").data["HumanVersion"])

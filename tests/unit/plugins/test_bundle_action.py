"""What the action bundle finds that a playbook would install, on hosts that nobody connects to."""

from __future__ import annotations

import pathlib
import types

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.sutazai.platform.plugins.action.bundle import ActionModule
from ansible_collections.sutazai.platform.plugins.module_utils.builds import catalog
from ansible_collections.sutazai.platform.plugins.module_utils.bundle.build import BuildError

ROOT = pathlib.Path(__file__).resolve().parents[3]
GROUPS = {"all": ["consul-1", "gateway-1"], "consul_servers": ["consul-1"], "gateways": ["gateway-1"]}


class HostVars(dict):
    raw_get = dict.get


def collect(playbook: pathlib.Path, **variables: object) -> dict:
    action = ActionModule(types.SimpleNamespace(check_mode=True), None, None, DataLoader(), None, None)
    shared = {"groups": GROUPS, "platform_name": "test", "gateway_routes": {}, **variables}
    hosts = {host: {**shared, "platform_address": f"10.20.0.1{number}"} for number, host in enumerate(GROUPS["all"])}
    return action._collect(
        {
            "playbook": str(playbook),
            "releases": dict.fromkeys(hosts, "trixie"),
            "architectures": dict.fromkeys(hosts, "amd64"),
        },
        {**shared, "hostvars": HostVars(hosts)},
    )


def test_plays_whose_hosts_and_roles_are_expressions_are_part_of_it():
    """Consul's play runs on all hosts but those that leave; the gateways' role is the engine that the inventory chooses."""
    found = collect(ROOT / "site.yml", gateway_engine="envoy_gateway")
    names = sorted(artifact["name"] for artifact in found["artifacts"].values())
    assert names == ["consul", "envoy-gateway"]


@pytest.mark.parametrize(
    ("play", "says"),
    [
        ("hosts: \"{{ groups['all'] | difference([replace_host]) }}\"", "The play 'Run': the host pattern"),
        ('hosts: all\n  roles: ["sutazai.platform.{{ engine }}"]', "The play 'Run': the role name for consul-1"),
    ],
)
def test_what_is_not_known_is_refused(tmp_path, play, says):
    playbook = tmp_path / "play.yml"
    playbook.write_text(f"- name: Run\n  {play}\n")
    with pytest.raises(BuildError, match=says):
        collect(playbook)


def test_the_builds_are_part_of_it_and_a_listing_reads_no_checksum(tmp_path):
    """The registry publishes the image because of what the agent hosts have set."""
    playbook = tmp_path / "play.yml"
    playbook.write_text("- hosts: gateways\n  roles: [registry, runtime, fabio]\n")
    variables = {"groups": {**GROUPS, "agents": ["consul-1"]}, "agent_image_source": "registry"}
    found = collect(playbook, platform_state_directory=str(tmp_path / "state"), **variables)
    builds = {catalog.file_name(build) for build in ("agent-image", "runtime-debian-13")}
    assert set(found["artifacts"]) == {*builds, "fabio-1.7.3-linux_amd64"}
    assert not (tmp_path / "state").exists()


def test_a_loop_reports_its_own_error_unless_its_task_is_skipped(tmp_path):
    playbook = tmp_path / "play.yml"
    playbook.write_text("""
    - hosts: gateways
      tasks:
        - sutazai.platform.packages: {name: "{{ item }}"}
          loop: "{{ names }}"
          vars: {names: "{{ tools }}"}
          when: enabled
    """)
    with pytest.raises(BuildError, match=r"loop.*'tools' is undefined"):
        collect(playbook, enabled=True)
    assert not any(collect(playbook, enabled=False)["packages"].values())
    assert [names for names, _ in collect(playbook, enabled=True, tools=["jq"])["packages"]["trixie-amd64"]] == [{"jq"}]


def test_the_options_that_a_play_or_a_role_passes_select_the_packages(tmp_path):
    playbook = tmp_path / "play.yml"
    playbook.write_text(
        "- hosts: gateways\n  roles: [exporter, {role: exporter, exporter_of: postgresql}, redis, prometheus]"
    )
    found = {name for names, _ in collect(playbook)["packages"]["trixie-amd64"] for name in names}
    assert found >= {f"prometheus-{name}-exporter" for name in ("node", "postgres", "redis", "blackbox")}

"""What the role agent makes of an image in a registry, and what it refuses."""

from __future__ import annotations

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.builds import catalog

from tests.unit.roles.rendering import Role
from tests.unit.roles.role_checks import errors

DIGEST = "@sha256:" + "0" * 64
INVENTORY = {
    "inventory_hostname": "manager-1",
    "groups": {"swarm_managers": ["manager-1"], "consul_servers": ["consul-1"]},
    "ansible_play_hosts": ["manager-1"],
    "agent_execution": "local",
    "agent_image": "registry.service.consul:5000/sutazai/agent:0.1.0-46b2f3963436",
    "agent_image_source": "registry",
    "agent_registry_password": "of-those-who-read",
    "__agent_image": {"reference": f"registry.service.consul:5000/sutazai/agent{DIGEST}"},
}


def role(**variables) -> Role:
    return Role("agent", {**INVENTORY, **variables})


def refused(**variables) -> list[str]:
    return errors(role(**variables))


@pytest.mark.parametrize(
    "image",
    ["registry.example/agent:1", "registry.service.consul:5000/sutazai/agent:0.1.0-a", f"registry:5000/agent{DIGEST}"],
)
def test_a_tag_or_a_digest_says_which_image(image):
    assert refused(agent_image=image) == []


@pytest.mark.parametrize("image", ["agent:1", f"agent{DIGEST}", "registry:5000/agent", "registry:5000/agent@sha256:0"])
def test_an_image_without_its_registry_or_version_is_refused(image):
    (said,) = refused(agent_image=image)
    assert said.startswith("agent_image must include the registry") and f"but is {image}." in said


def test_a_user_needs_a_password():
    (said,) = refused(agent_registry_password="")
    assert said.startswith("agent_registry_password must be set") and "user reader" in said
    assert refused(agent_registry_password="", agent_registry_user="") == []


@pytest.mark.parametrize(("source", "registry"), [("artifact", ""), ("registry", "registry.service.consul:5000/")])
def test_the_default_image_is_the_one_that_the_collection_builds(source, registry):
    default = Role("agent", {}).variables["agent_image"]
    assert role(agent_image=default, agent_image_source=source).value("agent_image") == registry + catalog.image_name()
    assert refused(agent_image=default, agent_image_source=source) == []


def test_an_image_of_the_inventory_needs_a_checksum():
    built = {"agent_image_source": "artifact", "agent_image": catalog.image_name()}
    assert len(refused(**built, agent_image_artifact_url="https://files.example/agent.tar")) == 1
    assert len(refused(agent_image_source="artifact", agent_image="sutazai/agent:1")) == 1

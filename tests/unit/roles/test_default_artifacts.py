"""Each default version has a URL and a way to its checksum. The URLs are those of the publishers' release workflows."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.sutazai.platform.plugins.module_utils.common.problems import version_tuple
from ansible_collections.sutazai.platform.plugins.module_utils.packages.upgrade_paths import consul_step
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.variables import ENVOY_OF_CONSUL

from lab import builds
from tests.unit.roles.rendering import Role

#: Role -> the end of its download's URL, and of its checksum's.
PUBLISHED = {
    "envoy": ("/v1.33.14/envoy-1.33.14-linux-x86_64", "/repos/envoyproxy/envoy/releases/tags/v1.33.14"),
    "fabio": ("/v1.7.3/fabio-1.7.3-linux_amd64", "/v1.7.3/fabio-1.7.3.sha256"),
    "grafana": ("_linux_amd64.deb", "_linux_amd64.deb.sha256"),
    "jaeger": ("/v1.75.0/jaeger-2.12.0-linux-amd64.tar.gz", "/v1.75.0/jaeger-2.12.0.sha256sum.txt"),
    "ollama": ("/v0.17.4/ollama-linux-amd64.tar.zst", "/v0.17.4/sha256sum.txt"),
    "otel_collector": ("_0.166.0_linux_amd64.tar.gz", "/v0.166.0/otelcol-contrib_0.166.0_linux_amd64.tar.gz.sha256"),
    "qdrant": ("/v1.19.2/qdrant-x86_64-unknown-linux-musl.tar.gz", "/repos/qdrant/qdrant/releases/tags/v1.19.2"),
    "victoriametrics": ("-amd64-v1.151.0.tar.gz", "/v1.151.0/victoria-metrics-linux-amd64-v1.151.0_checksums.txt"),
}
#: The roles include the checksums of these programs' default versions.
OTHER_VERSIONS = {
    "envoy": {"consul_version": "1.20.6"},
    "ollama": {"ollama_version": "0.17.4"},
    "otel_collector": {"otel_collector_version": "0.166.0"},
}


def role(name: str, machine: str = "x86_64", **variables: object) -> Role:
    return Role(name, {"ansible_facts": {"architecture": machine}}, **variables)


@pytest.mark.parametrize("name", PUBLISHED)
def test_the_checksum_is_read_from_the_release_that_has_the_file(name):
    stem = f"{name}_{'package' if name == 'grafana' else 'artifact'}"
    other = role(name, **OTHER_VERSIONS.get(name, {}))
    assert other.value(f"{stem}_sha256") == ""
    for variable, end in zip((f"{stem}_url", f"__{name}_checksum_url"), PUBLISHED[name], strict=True):
        url = other.value(variable)
        assert url.startswith("https://") and url.endswith(end) and len(url.split()) == 1


@pytest.mark.parametrize("machine", ["x86_64", "aarch64"])
@pytest.mark.parametrize(
    "name", ["chroma", "consul", "envoy", "envoy_gateway", "neo4j", "ollama", "otel_collector", "victorialogs"]
)
def test_the_role_has_the_checksum_of_its_default(name, machine):
    assert len(role(name, machine).value(f"{name}_artifact_sha256")) == 64
    assert role(name, machine).value(f"{name}_artifact_url").startswith("https://")


def test_a_platform_with_the_released_defaults_can_upgrade_in_one_step():
    consul = version_tuple(role("consul").value("consul_version"))
    assert consul_step((1, 20, 6), consul) == ""
    assert "1.33" in ENVOY_OF_CONSUL[consul[:2]]  # the sidecars are upgraded after Consul


@pytest.mark.parametrize("name", ["chroma", "jaeger", "llama_server", "ollama", "otel_collector", "victoriametrics"])
def test_the_default_version_is_the_one_in_the_lab(name):
    recipes = yaml.safe_load((builds.RECIPES / "artifacts.yml").read_text())
    assert role(name).value(f"{name}_version") == next(entry["version"] for entry in recipes if entry["name"] == name)


def test_newer_jaeger_releases_hold_their_own_files():
    assert "/v2.14.0/jaeger-2.14.0-" in role("jaeger", jaeger_version="2.14.0").value("jaeger_artifact_url")


@pytest.mark.parametrize("inventory", [{}, {"consul_version": "1.20.2"}, {"consul_version": "1.22.7"}])
def test_the_default_sidecar_fits_consul(inventory):
    consul, envoy = role("consul", **inventory).value("consul_version"), role("envoy", **inventory)
    assert envoy.value("envoy_version").rpartition(".")[0] in ENVOY_OF_CONSUL[version_tuple(consul)[:2]]
    assert bool(envoy.value("envoy_artifact_member")) == envoy.value("envoy_artifact_url").endswith(".whl")


def test_envoy_spells_arm64_in_its_own_way():
    assert role("envoy", "aarch64", envoy_version="1.33.14").value("envoy_artifact_url").endswith("-linux-aarch_64")


def test_grafana_reads_metrics_with_the_password_of_prometheus():
    grafana = role("grafana", groups={"monitoring": ["m"]}, hostvars={"m": {"prometheus_password": "of-operator"}})
    assert grafana.value("grafana_metrics_password") == "of-operator"

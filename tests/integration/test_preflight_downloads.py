"""Preflight's download checks, with the real roles and with servers on loopback."""

from __future__ import annotations

import hashlib
import json
import platform
import sys

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.sutazai.platform.plugins.module_utils.builds import catalog, store
from ansible_collections.sutazai.platform.plugins.module_utils.bundle import artifact, build
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import downloads, reachability
from ansible_collections.sutazai.platform.plugins.plugin_utils.role_artifacts import ROLES, TEXT_OPTIONS, artifacts_of

from tests.integration.modules import run_ansible
from tests.integration.test_artifact_downloads import BODY, SHA256, serving, tls  # noqa: F401 - tls is a fixture
from tests.unit.plugins.module_utils.preflight.test_preflight_workload import gguf


def options(**values: object) -> dict:
    usual = {"name": "tool", "version": "2", "file": "tool", "sha256": SHA256, "timeout_seconds": 60, "no_proxy": []}
    return {**dict.fromkeys(TEXT_OPTIONS, ""), **usual, **values}


def test_each_host_requests_only_the_files_that_it_will_download(tmp_path):
    (tmp_path / "consul.zip").write_bytes(BODY)
    installed = tmp_path / "installed/consul"
    installed.mkdir(parents=True)
    artifact.install(str(tmp_path / "consul.zip"), str(installed), "1.22.7", SHA256, "", "consul")
    arguments = {"roles": "{{ checked }}", "artifact_root": f"{tmp_path}/{{{{ inventory_hostname }}}}"}
    tasks = [
        {"sutazai.platform.preflight_host": arguments, "register": "found"},
        {"ansible.builtin.debug": {"var": "found.state.download_problems"}},
    ]
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    direct, proxied = [], []
    files = {"/mirror/consul.zip": "/moved", "/moved": BODY, "/ollama": BODY, "/model/a": BODY}
    with serving(files, direct) as url, serving({f"{url}/proxied": BODY}, proxied) as proxy:
        shared = {
            "ansible_connection": "local",
            "ansible_python_interpreter": sys.executable,
            "checked": ["pki", "consul"],
            "consul_version": "1.22.7",
            "consul_artifact_file": "consul.zip",
            "consul_artifact_url": f"{url}/{{{{ inventory_hostname }}}}",
            "consul_artifact_sha256": SHA256,
        }
        model = {"name": "m", "url": url.replace("//", "//me:hunter2@") + "/model", "files": {"a": SHA256, "b": SHA256}}
        hosts = {
            "installed": {},
            "lacking": {},
            "supplied": {"platform_artifact_directory": str(tmp_path)},
            "mirrored": {"platform_artifact_mirror": f"{url}/mirror"},
            "proxied": {"platform_download_proxy": proxy},
            "models": {
                "checked": ["ollama"],
                "ollama_artifact_url": f"{url}/ollama",
                "ollama_artifact_sha256": SHA256,
                "ollama_models": [model],
                "platform_download_proxy": proxy,
                "platform_download_no_proxy": ["127.0.0.1"],
            },
        }
        (tmp_path / "hosts.json").write_text(json.dumps({"all": {"vars": shared, "hosts": hosts}}))
        done = run_ansible("ansible-playbook", "-i", f"{tmp_path}/hosts.json", f"{tmp_path}/play.yml", "--check", "-v")
    output = done.stdout + done.stderr
    assert done.returncode == 0, output
    assert (sorted(direct), proxied) == (sorted([*files, "/model/b", "/lacking"]), [f"{url}/proxied"])
    assert output.count('"found.state.download_problems": []') == 4
    assert f"models cannot download {url}/model/b: HTTP 404 Not Found." in output
    assert f"lacking cannot download {url}/lacking: HTTP 404 Not Found." in output
    assert "hunter2" not in output
    assert "Preflight cannot check" not in output


def test_the_artifacts_of_every_role_can_be_listed_before_the_role_runs():
    variables = {
        "ansible_facts": {"architecture": "aarch64", "distribution_major_version": "12"},
        "inventory_hostname": "a",
        "groups": {"all": ["a"], "swarm_managers": ["a"]},
        "hostvars": {"a": {}},
        "ollama_models": [],
        "registry_publish_agent_image": True,
        **dict.fromkeys(("llama_server_artifact_sha256", "llama_server_model_artifact_sha256"), SHA256),
    }
    roles = {path.parts[-3] for path in ROLES.glob("*/tasks/*.yml") if "platform.artifact\n" in path.read_text()}
    found = {role: list(artifacts_of(role, variables, DataLoader())) for role in roles - {"base"}}
    assert [role for role in found if not found[role]] == []
    assert found["consul"][0]["url"].endswith("_linux_arm64.zip")
    assert found["runtime"][0]["build"] == "runtime-debian-12"


def test_the_controller_reads_a_missing_checksum_once_and_pins_nothing(tmp_path, tls, monkeypatch):  # noqa: F811 - an imported fixture
    monkeypatch.setenv("SSL_CERT_FILE", tls[1])
    requests = []
    with serving({"/sums": f"{SHA256}  tool\n".encode()}, requests, tls[0]) as url:
        tool = options(sha256="", url=url, checksum_url=f"{url}/sums", checksum_directory=str(tmp_path / "pins"))
        for _host in range(2):
            assert downloads.needed_url(tool, {}, tmp_path / "first") == url
            with pytest.raises(artifact.ArtifactError, match=r"could not read the checksum.*404"):
                downloads.needed_url({**tool, "version": "3", "checksum_url": f"{url}/none"}, {}, tmp_path / "first")
        (tmp_path / "pins/tool/2").mkdir(parents=True, exist_ok=False)
        (tmp_path / "pins/tool/2/tool.sha256").write_text(SHA256)
        assert downloads.needed_url(tool, {"2": SHA256}, tmp_path / "second") == ""
    assert requests == ["/sums", "/none"]


def test_files_and_checksums_of_another_version_are_rejected(tmp_path):
    (tmp_path / "tool").write_bytes(BODY)
    contents = {"artifacts/tool": (str(tmp_path / "tool"), {"name": "tool", "version": "2"})}
    bundle, _manifest = build.write_bundle(str(tmp_path), "bundle", contents, {})
    unpinned = {"bundle": bundle, "sha256": "", "checksum_url": "unused", "checksum_directory": str(tmp_path / "pins")}
    assert downloads.needed_url(options(**unpinned), {}, tmp_path) == ""
    for values, installed, message in (
        ({"directory": str(tmp_path), "sha256": "0" * 64}, {}, f"has the SHA-256 {SHA256}"),
        ({"bundle": bundle, "sha256": "0" * 64}, {}, f"has the SHA-256 {SHA256}"),
        ({"bundle": bundle, "file": "other"}, {}, "not in the bundle"),
        ({**unpinned, "version": "3"}, {}, "contains version 2"),
        ({"checksum_url": "unused"}, {"1": SHA256}, "belongs to the installed version 1"),
    ):
        with pytest.raises(downloads.ERRORS, match=message):
            downloads.needed_url(options(**values), installed, tmp_path)


def test_the_python_index_is_needed_until_the_runtime_is_built(tmp_path, monkeypatch):
    agent, requests = options(build="agent-image", build_directory=str(tmp_path)), []
    with serving({}, requests) as url:
        monkeypatch.setenv("PIP_CONFIG_FILE", "/dev/null")
        monkeypatch.setenv("PIP_INDEX_URL", url)
        for name in ("PIP_EXTRA_INDEX_URL", "PIP_FIND_LINKS", "PIP_NO_INDEX"):
            monkeypatch.delenv(name, raising=False)
        with pytest.raises(downloads.ERRORS, match="cannot download from the Python package index"):
            downloads.needed_url(agent, {}, tmp_path / "first")
        store.ensure(tmp_path / catalog.file_name("runtime-debian-13"), "sutazai-*", lambda path: path.touch())
        assert downloads.needed_url(agent, {}, tmp_path / "second") == ""
    assert requests == ["/hatchling/"]


def test_an_unknown_ca_is_an_error_unless_the_host_has_no_cas_yet(tmp_path, tls, monkeypatch):  # noqa: F811 - an imported fixture
    with serving({"/": BODY}, [], tls[0]) as url:
        monkeypatch.setattr(reachability, "SYSTEM_CAS", tls[1])
        assert "CERTIFICATE_VERIFY_FAILED" in reachability.errors([options(url=url)])[0]
        monkeypatch.setattr(reachability, "SYSTEM_CAS", str(tmp_path / "missing"))
        assert reachability.errors([options(url=url)]) == [""]


def test_a_failed_connection_is_retried_for_one_file_of_the_server(monkeypatch):
    monkeypatch.setattr(reachability, "RETRY_DELAYS_SECONDS", (0, 0))
    requests = []
    with serving({}, requests) as proxy:
        found = reachability.errors([options(url=f"https{proxy[4:]}/{name}", proxy=proxy) for name in "ab"])
    assert found == ["Tunnel connection failed: 404 Not Found"] * 2
    assert len(requests) == 3


def bundle_for(directory, release):
    contents = {f"packages/{release}-{architecture}.tar": (__file__, {}) for architecture in ("amd64", "arm64")}
    return build.write_bundle(str(directory), release, contents, {})[0]


def test_a_new_host_that_lacks_a_package_needs_one_apt_source(tmp_path):
    tasks = [
        {"sutazai.platform.preflight_host": {"roles": ["base"]}, "register": "found"},
        {"ansible.builtin.debug": {"var": "found.state.download_problems"}},
    ]
    play = {"hosts": "all", "gather_facts": False, "environment": {"APT_CONFIG": f"{tmp_path}/own"}, "tasks": tasks}
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    hook = f'APT::Update::Pre-Invoke {{"touch {tmp_path}/hook";}};'
    (tmp_path / "own").write_text(f'Dir::Etc "{tmp_path}"; Acquire::http::Proxy "DIRECT"; {hook}')
    release, requests = f"Suite: a\nSHA256:\n {SHA256} 1 main/binary-amd64/Packages\n".encode(), []
    with serving({}, []) as url, serving({f"{url}/dists/a/Release": release}, requests) as proxy:
        (tmp_path / "sources.list").write_text(f"deb [trusted=yes] {url} a main\ndeb {url} b main\n")
        shared = {
            "ansible_connection": "local",
            "ansible_python_interpreter": sys.executable,
            "base_packages": ["absent"],
        }
        hosts = {
            "isolated": {},
            "proxied": {"platform_package_proxy": proxy},
            "bundled": {
                "platform_artifact_bundle": bundle_for(tmp_path, platform.freedesktop_os_release()["VERSION_CODENAME"])
            },
            "mismatched": {"platform_artifact_bundle": bundle_for(tmp_path, "buster")},
            "complete": {"base_packages": ["apt"]},
        }
        (tmp_path / "hosts.json").write_text(json.dumps({"all": {"vars": shared, "hosts": hosts}}))
        done = run_ansible("ansible-playbook", "-i", f"{tmp_path}/hosts.json", f"{tmp_path}/play.yml", "--check", "-v")
    output = done.stdout + done.stderr
    assert "isolated cannot use any of its apt sources" in output and "Preflight cannot check" not in output, output
    assert output.count('"found.state.download_problems": []') == 3, output
    assert "mismatched cannot install packages from the bundle" in output and "it has: buster-amd64" in output
    assert requests and not [path for path in requests if "Release" not in path]
    assert not (tmp_path / "hook").exists()


def test_a_model_is_measured_wherever_its_file_is(tmp_path):
    content, sha256 = gguf(), hashlib.sha256(gguf()).hexdigest()
    (tmp_path / "model.gguf").write_bytes(content)
    installed = tmp_path / "installed/llama-server-model"
    installed.mkdir(parents=True)
    artifact.install(str(tmp_path / "model.gguf"), str(installed), sha256, sha256, "", "model.gguf")
    model = {"name": "m", "artifacts": ["llama-server-model"], "context_length": 4096, "ratio": 1}
    arguments = {"roles": ["llama_server"], "model_servers": {"llama_server": {"models": [model]}}}
    arguments["artifact_root"] = f"{tmp_path}/{{{{ inventory_hostname }}}}"
    tasks = [
        {"sutazai.platform.preflight_host": arguments, "register": "found"},
        {"ansible.builtin.assert": {"that": "found.state.models.llama_server[0].slot_bytes == 648 * 2**20"}},
    ]
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    with serving({"/server": BODY, "/new/model.gguf": content}, []) as url:
        shared = {
            "ansible_connection": "local",
            "ansible_python_interpreter": sys.executable,
            "llama_server_artifact_url": f"{url}/server",
            "llama_server_artifact_sha256": SHA256,
            "llama_server_model_artifact_url": f"{url}/{{{{ inventory_hostname }}}}/model.gguf",
            "llama_server_model_artifact_sha256": sha256,
        }
        hosts = {"new": {}, "installed": {}, "offline": {"platform_artifact_directory": str(tmp_path)}}
        (tmp_path / "hosts.json").write_text(json.dumps({"all": {"hosts": hosts, "vars": shared}}))
        done = run_ansible("ansible-playbook", f"--inventory={tmp_path}/hosts.json", f"{tmp_path}/play.yml")
    assert done.returncode == 0, done.stdout + done.stderr

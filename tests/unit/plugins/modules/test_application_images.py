"""Which images a node pulls, and which files and images it deletes. The Docker daemon is a fake."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import EngineRefused
from ansible_collections.sutazai.platform.plugins.modules import application_cleanup, application_images

DIGEST = "python@sha256:" + "1" * 64
WANTED = {"application": "shop", "services": ["api"], "name": "python:3", "id": "", "reference": "", "source": "name"}


class FakeEngine:
    def __init__(self, responses):
        self.responses, self.requests = responses, []

    def there(self):
        return True

    def get(self, path):
        if path not in self.responses:
            raise EngineRefused(404, "not found")
        return self.responses[path]

    def request(self, method, path, timeout=0):
        self.requests.append((method, path))


@pytest.fixture
def host(monkeypatch):
    def pull(engine, name, _login, _timeout):
        if not engine.responses.get("registry"):
            raise EngineRefused(500, "no route to the registry")
        engine.responses[f"/images/{name}/json"] = {"Id": "sha256:a", "RepoDigests": [DIGEST]}

    monkeypatch.setattr(application_images, "pull_image", pull)
    options = {"socket": "unused", "logins": {"shop": []}, "timeout_seconds": 1}
    node = application_images.Host(SimpleNamespace(params=options, check_mode=False))
    node.engine = FakeEngine({})
    return node


def test_a_loaded_image_needs_no_registry(host):
    host.engine.responses["/images/python:3/json"] = {"Id": "sha256:a", "RepoTags": ["python:3"]}
    assert host.provide(WANTED)["reference"] == "sha256:a"
    assert (host.missing, host.engine.requests) == ([], [])


def test_a_node_pulls_the_managers_digest_and_tags_it(host):
    host.engine.responses["registry"] = True
    assert host.provide({**WANTED, "id": "sha256:a", "reference": DIGEST})["reference"] == DIGEST
    assert host.engine.requests == [("POST", "/images/sha256:a/tag?repo=python&tag=3")]


def test_without_a_registry_only_the_same_image_id_is_accepted(host):
    host.engine.responses["/images/sha256:a/json"] = {"Id": "sha256:a"}
    assert host.provide({**WANTED, "id": "sha256:a", "reference": DIGEST})["reference"] == "sha256:a"
    with pytest.raises(EngineRefused):
        host.provide({**WANTED, "id": "sha256:b", "reference": DIGEST})


@pytest.mark.parametrize("check_mode", [False, True])
def test_only_unused_versions_of_listed_applications_are_deleted(tmp_path, check_mode):
    for version in ("shop/kept", "shop/running", "shop/old", "other/old"):
        (tmp_path / version).mkdir(parents=True)
    built = "registry:5000/applications/shop-build"
    keep = [str(tmp_path / "shop/kept"), f"{built}@sha256:1"]
    options = {"socket": "unused", "names": ["shop"], "keep": keep, "directory": tmp_path, "registry": "registry:5000"}
    cleanup = application_cleanup.Cleanup(SimpleNamespace(params=options, check_mode=check_mode))
    running = {"State": "running", "ImageID": "a", "Mounts": [{"Source": str(tmp_path / "shop/running")}]}
    images = [
        {"Id": "b", "RepoDigests": [f"{built}@sha256:1"]},
        {"Id": "c", "RepoTags": [f"{built}:old"]},
        {"Id": "d", "RepoTags": ["python:3"]},
    ]
    cleanup.engine = FakeEngine({"/containers/json?all=1": [running], "/images/json": images})
    cleanup.run()
    assert cleanup.deleted == [str(tmp_path / "shop/old"), f"{built}:old"]
    assert len(list(tmp_path.glob("*/*"))) == (4 if check_mode else 3)
    assert len(cleanup.engine.requests) == (0 if check_mode else 1)


def test_the_error_of_the_platforms_registry_is_not_hidden(host):
    host.engine.responses["/images/sha256:a/json"] = {"Id": "sha256:a"}
    with pytest.raises(EngineRefused, match="no route"):
        host.provide({**WANTED, "id": "sha256:a", "reference": DIGEST, "source": "build"})


def test_the_platform_labels_of_an_image_are_returned(host):
    labels = {"sutazai.service": "ai-agent", "maintainer": "x"}
    host.engine.responses["/images/python:3/json"] = {"Id": "sha256:a", "Config": {"Labels": labels}}
    assert host.provide(WANTED)["platform_labels"] == ["sutazai.service"]


@pytest.mark.parametrize(("policy", "expected"), [("", "sha256:old"), ("never", "sha256:old"), ("always", DIGEST)])
def test_the_pull_policy_decides_whether_a_moved_tag_is_pulled(host, tmp_path, policy, expected):
    host.given["directory"] = tmp_path
    host.engine.responses.update({"registry": True, "/images/python:3/json": {"Id": "sha256:old"}})
    assert host.provide({**WANTED, "pull_policy": policy})["reference"] == expected
    assert [path.name for path in tmp_path.glob(".images/shop/*")] == ["sha256:a"] * (policy == "always")


def test_the_policy_never_does_not_pull_a_missing_image(host):
    host.engine.responses["registry"] = True
    with pytest.raises(application_images.ContentError, match="pull_policy is never"):
        host.provide({**WANTED, "pull_policy": "never"})


def test_a_pulled_image_is_deleted_only_if_nothing_needs_it(tmp_path):
    found = {"old": {}, "rollback": {"RepoDigests": [DIGEST]}, "tagged": {"RepoTags": ["own:1"]}, "stopped": {}}
    responses = {"/containers/json?all=1": [{"State": "exited", "ImageID": "sha256:stopped"}], "/images/json": []}
    (tmp_path / ".images/shop").mkdir(parents=True)
    for name, names in found.items():
        (tmp_path / f".images/shop/sha256:{name}").write_text("python:3")
        responses[f"/images/sha256:{name}/json"] = {"Id": f"sha256:{name}", **names}
    options = {"socket": "unused", "names": ["shop"], "keep": [DIGEST], "directory": tmp_path, "registry": "r"}
    cleanup = application_cleanup.Cleanup(SimpleNamespace(params=options, check_mode=False))
    cleanup.engine = FakeEngine(responses)
    cleanup.run()
    assert cleanup.engine.requests == [("DELETE", "/images/sha256:old")]

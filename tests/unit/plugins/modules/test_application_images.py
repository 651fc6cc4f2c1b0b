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

"""Copies of mounted files, build contexts, and the images that services get."""

from __future__ import annotations

import os
import tarfile

import pytest
from ansible.errors import AnsibleFilterError
from ansible_collections.sutazai.platform.plugins.filter.application_deployment import application_deployment
from ansible_collections.sutazai.platform.plugins.module_utils.application_content import context, images, trees
from ansible_collections.sutazai.platform.plugins.module_utils.application_content.mounts import Versions
from ansible_collections.sutazai.platform.plugins.modules.application_files import install


@pytest.fixture
def source(tmp_path):
    folder = tmp_path / "source"
    (folder / "lib").mkdir(parents=True)
    (folder / "lib/main.py").write_text("print(1)")
    (folder / "lib/main.py").chmod(0o600)
    return folder


def copy_of(source, protected="", **swarm):
    versions = Versions("/copies", protected)
    service = {"name": "api", "files": [{"source": str(source), "target": "/app"}], "swarm": swarm}
    return versions, versions.mounts("shop", service)[0]["source"]


def packed(versions, path):
    with tarfile.open(path, "w") as archive:
        for prefix, tree in versions.contents.items():
            trees.pack(archive, tree, prefix)
    return str(path)


def test_the_path_depends_on_content_but_not_on_times(source):
    first = copy_of(source)[1]
    os.utime(source / "lib/main.py", (1, 1))
    assert copy_of(source)[1] == first
    (source / "lib/main.py").chmod(0o700)
    executable = copy_of(source)[1]
    (source / "lib/main.py").write_text("print(2)")
    assert len({first, executable, copy_of(source)[1]}) == 3


def test_a_copy_is_private_on_the_host_and_keeps_links(source, tmp_path, monkeypatch):
    monkeypatch.setattr(os, "sync", lambda: None)
    (tmp_path / "private").write_text("not for the container")
    (source / "link").symlink_to(tmp_path / "private")
    versions, _path = copy_of(source, mounts=[{"target": "/app/data/cache"}, {"target": "/app/data/cache/inner"}])
    single = versions.mounts(
        "shop", {"name": "b", "files": [{"source": str(source / "lib/main.py"), "target": "/m"}], "swarm": {}}
    )
    node = tmp_path / "node"
    install(packed(versions, tmp_path / "transfer"), node, list(versions.contents))
    copy = node / next(iter(versions.contents))
    assert node.stat().st_mode & 0o777 == 0o700
    assert (copy / "lib/main.py").stat().st_mode & 0o777 == 0o644
    assert (copy / "link").is_symlink() and "link" in versions.warnings[0]
    assert list((copy / "data/cache").iterdir()) == []
    assert (node / single[0]["source"].removeprefix("/copies/")).read_text() == "print(1)"


def test_a_source_that_changes_during_the_transfer_is_not_installed(source, tmp_path):
    versions, _path = copy_of(source)
    (source / "lib/main.py").write_text("print(2)")
    with pytest.raises(trees.ContentError, match="changed during"):
        install(packed(versions, tmp_path / "transfer"), tmp_path / "node", list(versions.contents))
    assert list((tmp_path / "node").iterdir()) == []


def test_unpacking_never_writes_through_a_link(tmp_path):
    tree = {"link": trees.Entry("link", text=str(tmp_path)), "link/file": trees.Entry("file", text="x")}
    with tarfile.open(tmp_path / "transfer", "w") as archive:
        trees.pack(archive, tree)
    with pytest.raises(trees.ContentError, match="unsafe path"):
        trees.unpack(str(tmp_path / "transfer"), str(tmp_path / "node"))
    assert not (tmp_path / "file").exists()


def test_unusable_sources_are_rejected(source):
    with pytest.raises(trees.ContentError, match="platform_state_directory"):
        copy_of(source, protected=str(source / "lib"))
    with pytest.raises(trees.ContentError, match="needs a directory"):
        copy_of(source, tmpfs=["/app/lib/main.py"])
    with pytest.raises(trees.ContentError, match="shop/api: cannot copy"):
        copy_of(source / "missing")
    os.mkfifo(source / "pipe")
    with pytest.raises(trees.ContentError, match="pipe or device"):
        copy_of(source)


@pytest.mark.parametrize(
    ("rules", "ignored", "kept"),
    [
        ("*.md", "a.md", "docs/a.md"),
        ("**/*.pyc", "a.pyc", "a.py"),
        ("/build/", "build/a/b", "src/build"),
        ("*\n!src", "other", "src/a"),
        ("# a\ntemp[0-9]?", "temp1a", "# a"),
        ("!a\na", "a", "b"),
    ],
)
def test_dockerignore_patterns(rules, ignored, kept):
    assert context.IgnoreRules(rules).ignores(ignored)
    assert not context.IgnoreRules(rules).ignores(kept)


def test_a_context_has_exceptions_inside_ignored_folders_and_an_ignored_dockerfile(source):
    (source / "lib/secret").write_text("x")
    (source / "Dockerfile").write_text("FROM scratch")
    (source / ".dockerignore").write_text("*\n!lib/*.py\n")
    tree = context.context_of({"context": str(source)})
    assert set(tree) == {"lib", "lib/main.py", context.DOCKERFILE, ".dockerignore"}
    assert tree[context.DOCKERFILE].text == "FROM scratch"


def test_a_login_goes_only_to_its_registry():
    logins = [{"registry": "https://index.docker.io/v1/", "username": "hub", "password": "p"}]
    assert images.credentials(images.short_name("docker.io/library/python"), logins) == ("hub", "p")
    assert images.credentials("ghcr.io/acme/api:1", logins) == ("", "")


def test_a_service_uses_the_image_id_if_one_node_lacks_the_digest():
    plan = {"name": "shop", "state": "present", "delete_data": False, "services": [{"name": "api", "swarm": {}}]}
    mounts = {"shop": {"api": []}}
    pulled = {
        "application": "shop",
        "services": ["api"],
        "name": "ghcr.io/a:1",
        "reference": "ghcr.io/a@sha256:" + "1" * 64,
    }
    logins = [{"registry": "ghcr.io", "username": "u", "password": "p"}]
    swarm = application_deployment(plan, [mounts], [pulled], logins)["services"][0]["swarm"]
    assert (swarm["image"], swarm["registry_username"]) == (pulled["reference"], "u")
    loaded = {**pulled, "reference": "sha256:2"}
    swarm = application_deployment(plan, [mounts], [pulled, loaded, pulled], logins)["services"][0]["swarm"]
    assert swarm == {"image": "sha256:2", "mounts": []}
    with pytest.raises(AnsibleFilterError, match="changed while"):
        application_deployment(plan, [mounts, {"shop": {"api": [{}]}}], [pulled], logins)


def test_an_image_cannot_register_a_service_or_a_route_through_its_labels():
    inspected = {"Config": {"Labels": {"sutazai.x.service": "ai-agent", "sutazai.tags": "urlprefix-/", "version": "1"}}}
    pulled = {"application": "shop", "services": ["api"], "name": "a:1", "reference": "sha256:2"}
    service = {"name": "api", "swarm": {"container_labels": {"sutazai.tags": "own"}}}
    plan = {"name": "shop", "state": "present", "delete_data": False, "services": [service]}
    found = [{**pulled, "platform_labels": images.platform_labels(inspected)}]
    swarm = application_deployment(plan, [{"shop": {"api": []}}], found, [])["services"][0]["swarm"]
    assert swarm["container_labels"] == {"sutazai.x.service": "", "sutazai.tags": "own"}


def test_buildkits_platform_arguments_are_declared_for_the_classic_builder():
    rest = "FROM --platform=$BUILDPLATFORM golang AS a\nfrom tools-${TARGETARCH}\n"
    assert (
        context.with_platform_arguments(f"# escape=`\n{rest}")
        == f"# escape=`\nARG BUILDPLATFORM\nARG TARGETARCH\n{rest}"
    )
    assert context.with_platform_arguments("FROM a\nRUN echo $TARGETOS") == "FROM a\nRUN echo $TARGETOS"

import dataclasses
import hashlib
import json
import re

import pytest

from lab import builds, settings
from lab.console import Console
from lab.errors import LabError

ARTIFACTS = builds.load()


@pytest.fixture
def lab(tmp_path):
    (tmp_path / "artifacts").mkdir()
    return settings.load(tmp_path, {"LAB_CACHE": str(tmp_path)})


def test_every_download_and_build_is_pinned():
    for artifact in (*ARTIFACTS, *builds.model_files()):
        if artifact.url:
            assert artifact.url.startswith("https://") and re.fullmatch(r"[0-9a-f]{64}", artifact.sha256)
        if artifact.module:
            assert {"go.sum", "jars.sha256"} & builds.recipe_files(artifact).keys()


def put(lab, artifact, content=b"zip", **record):
    path = lab.cache / "artifacts" / artifact.file
    path.write_bytes(content)
    path.with_suffix(".json").write_text(json.dumps({"sha256": builds.sha256(path), **record}))
    return path


def test_a_build_is_taken_from_the_cache_while_its_recipe_is_the_same(lab):
    artifact = ARTIFACTS[0]
    assert builds.cached(lab, artifact) is None
    path = put(lab, artifact, source="build", recipe=builds.recipe(builds.recipe_files(artifact)))
    assert builds.cached(lab, artifact).source == "build"
    path.write_bytes(b"tampered with")
    assert builds.cached(lab, artifact) is None
    put(lab, artifact, source="build", recipe="an older one")
    assert builds.cached(lab, artifact) is None


def test_a_release_is_taken_from_the_cache_only_as_pinned(lab, tmp_path):
    content = tmp_path / "content"
    content.write_bytes(b"zip")
    pinned = dataclasses.replace(ARTIFACTS[0], sha256=builds.sha256(content))
    put(lab, pinned, source="release")
    assert builds.cached(lab, pinned).source == "release"
    assert builds.cached(lab, ARTIFACTS[0]) is None
    assert builds.cached(dataclasses.replace(lab, artifact_source="build"), pinned) is None


@pytest.mark.parametrize(
    ("source", "published", "error"),
    [
        ("auto", b"tampered with", "does not match the pinned checksum"),
        ("auto", None, "failed. The lab does not build"),
        ("build", b"zip", "LAB_ARTIFACTS=build cannot provide consul"),
    ],
)
def test_a_newer_consul_is_the_publishers_file_or_an_error(lab, tmp_path, source, published, error):
    release = tmp_path / "release"
    if published:
        release.write_bytes(published)
    newer = [each for each in ARTIFACTS if each.name == "consul" and not each.default]
    assert all(each.download_only for each in newer)
    artifact = dataclasses.replace(newer[0], url=release.as_uri(), sha256=hashlib.sha256(b"zip").hexdigest())
    console = Console(lab.directory, "test", 1)
    with pytest.raises(LabError, match=error):
        builds.ensure(console, dataclasses.replace(lab, artifact_source=source), "", [artifact])
    assert not list((lab.cache / "artifacts").iterdir())
    release.write_bytes(b"zip")
    assert builds.ensure(console, lab, "", [artifact]) == [builds.Ready(artifact, artifact.sha256, "release")]

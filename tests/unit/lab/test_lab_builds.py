import dataclasses
import hashlib
import json
import re
import zipfile
from pathlib import Path

import pytest

from lab import builds, settings
from lab.console import Console
from lab.errors import LabError

ARTIFACTS = builds.load()


#: Commands that the lab puts together from a project's modules, by one of them.
MADE_OF = {"otel_collector": "go.opentelemetry.io/collector/service"}
#: Projects whose modules have other numbers than their releases.
COUNTED_AS = {"jaeger": "1.75.0"}


@pytest.fixture
def lab(tmp_path):
    (tmp_path / "artifacts").mkdir()
    return settings.load(tmp_path, {"LAB_CACHE": str(tmp_path)})


def test_every_artifact_is_pinned_and_can_be_built():
    assert ARTIFACTS
    for artifact in ARTIFACTS:
        if artifact.url or artifact.wheel:
            assert artifact.url.startswith("https://")
            assert len(artifact.sha256) == 64
        if artifact.wheel:
            assert artifact.file.startswith(f"{artifact.wheel.replace('-', '_')}-{artifact.version}-")
            continue
        assert not artifact.url or artifact.url.endswith(artifact.file)
        if artifact.download_only:
            assert artifact.url and not artifact.module
            continue
        if artifact.conda:
            package = {"llama_server": "llama.cpp"}.get(artifact.name, artifact.name)
            version = artifact.version.removeprefix("b")  # llama.cpp's tags
            assert re.fullmatch(rf"{re.escape(package)}={re.escape(version)}=\w+", artifact.conda)
            continue
        recipe = builds.recipe_files(artifact)
        if artifact.jars:
            assert f"<version>{artifact.version}</version>" in recipe["pom.xml"].decode()
            assert re.search(
                rf"^[0-9a-f]{{64}}  \S+-{re.escape(artifact.version)}\.jar$", recipe["jars.sha256"].decode(), re.M
            )
            continue
        assert {"go.mod", "go.sum"} < recipe.keys()
        # The command's own module, or the one that it is a part of.
        modules = re.findall(r"^(?:require |\t)(\S+) v(\S+)$", recipe["go.mod"].decode(), re.MULTILINE)
        package = MADE_OF.get(artifact.name, artifact.package)
        found = [version for module, version in modules if package.startswith(module)]
        assert found == [COUNTED_AS.get(artifact.name, artifact.version)]


def test_models_are_pinned_and_named_as_the_role_asks_for_them():
    files = {artifact.file: artifact for artifact in builds.model_files()}
    assert {"smollm2-model.safetensors", "minilm-1_Pooling-config.json"} < files.keys()
    for artifact in files.values():
        assert re.fullmatch(r"[0-9a-f]{64}", artifact.sha256)
        # A commit, not a branch.
        assert re.match(r"https://huggingface\.co/[^/]+/[^/]+/resolve/[0-9a-f]{40}/", artifact.url)
    assert not builds.choose(files.values(), [], ["redis"])


def test_a_file_of_json_isnt_overwritten_by_what_is_known_of_it(lab):
    artifact = next(each for each in builds.model_files() if each.file == "smollm2-config.json")
    path = lab.cache / "artifacts" / artifact.file
    path.write_text("{}")
    builds._record(lab, artifact, "release")
    assert path.read_text() == "{}"


def test_one_default_version_of_each():
    defaults = [artifact.name for artifact in ARTIFACTS if artifact.default]
    assert sorted(defaults) == sorted({artifact.name for artifact in ARTIFACTS})


def test_other_versions_are_got_on_demand():
    assert [a.version for a in builds.choose(ARTIFACTS, [])] == ["1.14.11"]
    assert [a.version for a in builds.choose(ARTIFACTS, ["1.20.6"])] == ["1.14.11", "1.20.6"]
    assert [a.name for a in builds.choose(ARTIFACTS, [], ["redis", "gateways"])] == ["consul", "envoy"]
    assert [a.name for a in builds.choose(ARTIFACTS, [], ["fabio"])] == ["consul", "fabio"]
    with pytest.raises(LabError, match=r"0\.0\.1"):
        builds.choose(ARTIFACTS, ["0.0.1"])


def test_the_same_binary_makes_the_same_archive(tmp_path):
    binary = tmp_path / "consul"
    binary.write_bytes(b"#!/bin/true\n" * 1000)
    builds.pack(binary, "consul", tmp_path / "one.zip")
    binary.touch()
    builds.pack(binary, "consul", tmp_path / "two.zip")
    assert builds.sha256(tmp_path / "one.zip") == builds.sha256(tmp_path / "two.zip")
    entry = zipfile.ZipFile(tmp_path / "one.zip").getinfo("consul")
    assert entry.external_attr >> 16 & 0o777 == 0o755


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


def test_what_has_no_release_is_built_whatever_source_is_asked_for(lab, monkeypatch):
    fabio = next(artifact for artifact in ARTIFACTS if artifact.name == "fabio")
    for source in ("", "build", "release"):
        asked = dataclasses.replace(lab, artifact_source=source)
        built = []
        monkeypatch.setattr(builds, "_build", lambda *_arguments, built=built: built.append(put(lab, fabio)))
        (lab.cache / "artifacts" / fabio.file).unlink(missing_ok=True)
        (ready,) = builds.ensure(Console(lab.directory, "test", 1), asked, "image", [fabio])
        assert ready.source == "build" and len(built) == 1
        assert builds.cached(asked, fabio).source == "build"
    assert builds.variables([ready])["fabio_artifact_file"] == fabio.file


def test_variables_for_the_inventory():
    first, second = (builds.Ready(a, f"{n}" * 64, "build") for n, a in enumerate(ARTIFACTS[:2]))
    assert builds.variables([first, second]) == {
        "consul_version": "1.14.11",
        "consul_artifact_file": first.artifact.file,
        "consul_artifact_sha256": "0" * 64,
        "lab_artifact_sha256": {first.artifact.file: "0" * 64, second.artifact.file: "1" * 64},
    }


def test_a_build_gets_the_machines_go_settings_and_no_more(lab, monkeypatch):
    monkeypatch.setenv("GOPROXY", "https://proxy.example")
    monkeypatch.delenv("GOSUMDB", raising=False)
    arguments = builds.build_arguments(lab, "image", ARTIFACTS[0], Path("/out"))
    assert "GOPROXY=https://proxy.example" in arguments
    assert not [argument for argument in arguments if argument.startswith("GOSUMDB")]


def test_an_existing_lab_keeps_its_version_of_consul():
    def consul(in_use):
        chosen = builds.choose(builds.keeping(builds.load(), in_use), ())
        return [artifact.version for artifact in chosen if artifact.name == "consul"]

    assert consul({"consul_version": "1.20.6"}) == ["1.20.6"]
    assert consul({}) == consul({"consul_version": "0.1"}) == ["1.14.11"]


@pytest.mark.parametrize("micromamba", ["/usr/bin/micromamba", None])
def test_ollama_is_compiled_only_without_micromamba(monkeypatch, micromamba):
    monkeypatch.setattr(builds.shutil, "which", lambda _program: micromamba)
    (ollama,) = (artifact for artifact in builds.load() if artifact.name == "ollama")
    assert (bool(ollama.conda), bool(ollama.module)) == (bool(micromamba), not micromamba)


def test_the_small_labs_run_the_model_of_a_new_inventory():
    example = builds.RECIPES.parents[1] / "examples/inventory/group_vars/ollama.yml"
    chat, embedding = builds.yaml.safe_load(example.read_text())["ollama_models"]
    assert embedding.pop("kind") == "embedding"
    assert builds.models() == [
        {**model, "parameters": {**model.get("parameters", {}), "num_thread": 1}} for model in (chat, embedding)
    ]

"""artifact_info reports an artifact as installed exactly when the module artifact would change nothing."""

from __future__ import annotations

import hashlib
from pathlib import Path

import pytest

from tests.integration.modules import run_module


@pytest.mark.parametrize("drift", ["none", "link", "file", "checksum"])
def test_drift_is_detected(tmp_path, drift):
    source, link, root = tmp_path / "source", tmp_path / "link", str(tmp_path / "root")
    source.write_bytes(b"model")
    sha256 = f"sha256:{hashlib.sha256(b'model').hexdigest()}"
    artifact = {"name": "model", "version": "1", "sha256": sha256, "file": "model.gguf", "destination": str(link)}
    options = {"root": root, "directory": str(tmp_path), "local_file": str(source)}
    file = Path(run_module("artifact", {**artifact, **options})["path"])
    if drift == "checksum":
        artifact["sha256"] = "0" * 64
    elif drift != "none":
        (link if drift == "link" else file).unlink()
    found = run_module("artifact_info", {"artifacts": [artifact], "root": root})
    assert found["installed"] == ([str(link)] if drift == "none" else [])
    assert run_module("artifact", {**artifact, **options}, True)["changed"] is (drift != "none")

"""The clean-up of the applications' built images in a registry's storage."""

from __future__ import annotations

import json
import os

from ansible_collections.sutazai.platform.plugins.module_utils.application_content.registry_storage import prune

NAME = "registry:5000/applications/shop-build"


def test_images_from_before_the_first_clean_up_stay_until_the_operator_releases_them(tmp_path):
    def push(digest: str) -> None:
        link = (
            tmp_path
            / f"docker/registry/v2/repositories/applications/shop-build/_manifests/revisions/sha256/{digest}/link"
        )
        link.parent.mkdir(parents=True)
        link.touch()
        os.utime(link, (0, 0))

    configuration = tmp_path / "config.yml"
    configuration.write_text(json.dumps({"storage": {"filesystem": {"rootdirectory": str(tmp_path)}}}))
    (tmp_path / "auth.json").touch()
    push("a")
    assert prune(configuration, [NAME], [], check_mode=False) == []
    push("b")
    assert prune(configuration, [NAME], [], check_mode=True) == [f"{NAME}@sha256:b"]
    (tmp_path / "protected-images").write_text("")
    assert prune(configuration, [NAME], [f"{NAME}@sha256:b"], check_mode=True) == [f"{NAME}@sha256:a"]

"""A bundle's packages, resolved by the real apt from a repository on loopback."""

from __future__ import annotations

import subprocess
from pathlib import Path

from ansible_collections.sutazai.platform.plugins.module_utils.bundle import build

from tests.integration.test_artifact_downloads import serving

PACKAGES = {"tool": "Depends: library", "library": "Section: libs", "shell": "Essential: yes", "unused": "Section: doc"}


def package(directory, name):
    control = directory / name / "DEBIAN/control"
    control.parent.mkdir(parents=True)
    control.parent.chmod(0o755)
    control.write_text(f"Package: {name}\nVersion: 1\nArchitecture: all\n{PACKAGES[name]}\n")
    subprocess.run(["dpkg-deb", "--build", directory / name], check=True, capture_output=True)
    return directory / f"{name}.deb"


def test_a_second_build_has_all_packages_and_downloads_none(tmp_path):
    debs, requests = [package(tmp_path, name) for name in PACKAGES], []
    files = build.repository(debs)[0] | {deb.name: deb.read_bytes() for deb in debs}
    with serving({f"/./{name}": body for name, body in files.items()}, requests) as url:
        for _build in range(2):
            apt = build.Apt(str(tmp_path / "apt"), "trixie", "amd64", [f"deb [trusted=yes] {url} ./"], "DIRECT")
            apt.update()
            names = apt.closure({"tool"}, False)
            apt.download({"tool"}, False)
            assert sorted(names) == ["library_1_all.deb", "shell_1_all.deb", "tool_1_all.deb"]
            assert all(Path(apt.path(name)).exists() for name in names)
    assert sum(path.endswith(".deb") for path in requests) == 3

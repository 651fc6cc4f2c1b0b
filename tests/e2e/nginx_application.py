"""An application with Debian's nginx in front of a small API, for the tests of releases."""

from __future__ import annotations

import re
import subprocess
import tarfile
from pathlib import Path
from typing import Any

NGINX = """daemon off; user root; error_log stderr; pid /tmp/pid; events {}
http { access_log off; server { listen 80; location / { proxy_pass http://api:8000; proxy_connect_timeout 5s; } } }
"""


def root_file_system(directory: Path) -> Path:
    """A tar file with BusyBox and nginx, from this host's Debian release."""
    subprocess.run(["apt-get", "-qq", "download", "nginx", "busybox-static"], cwd=directory, check=True)
    root = directory / "root"
    for package in directory.glob("*.deb"):
        subprocess.run(["dpkg-deb", "--extract", package, root], check=True)
    for name, text in {"passwd": "root:x:0:0::/:/bin/sh\n", "group": "root:x:0:\n", "nginx.conf": NGINX}.items():
        (root / name).write_text(text)
    nginx = root / "usr/sbin/nginx"
    with tarfile.open(directory / "root.tar", "w", dereference=True) as archive:
        archive.add(nginx, "bin/nginx")
        archive.add(next(root.glob("**/bin/busybox")), "bin/sh")
        for library in re.findall(r"/\S+", subprocess.check_output(["ldd", nginx], text=True)):
            archive.add(library)
        for name in ("passwd", "group", "nginx.conf"):
            archive.add(root / name, f"etc/{name}")
        for name in ("tmp", "var/lib/nginx"):
            archive.add(root, name, recursive=False)
    return directory / "root.tar"


def services(source: dict[str, Any], text: str) -> dict[str, Any]:
    """`source` is an image or a build. The API returns the shell word `text` and its slot."""
    command = f"echo {text} $$SUTAZAI_SLOT | tee /tmp/index.html; exec httpd -f -p 8000 -h /tmp"
    common = {**source, "stop_grace_period": "1s", "restart": "always"}
    check = {"test": "wget -qO- 127.0.0.1:8000", "interval": "3s"}
    return {
        "api": {**common, "command": ["sh", "-c", command], "healthcheck": check, "deploy": {"replicas": 2}},
        "proxy": {**common, "command": "nginx -c /etc/nginx.conf", "ports": [80], "depends_on": ["api"]},
    }

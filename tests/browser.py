"""Opens a page in headless Chromium."""

from __future__ import annotations

import base64
import hashlib
import shutil
import ssl
import subprocess
import tempfile
from urllib.parse import urlsplit

from cryptography import x509
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

CHROMIUM = shutil.which("chromium")


def key_digest(url: str, ca_file: str) -> str:
    """Chromium has no option for a CA file, so it trusts the key that Python has verified."""
    parts = urlsplit(url)
    pem = ssl.get_server_certificate((str(parts.hostname), parts.port or 443), ca_certs=ca_file)
    key = x509.load_pem_x509_certificate(pem.encode()).public_key()
    return base64.b64encode(
        hashlib.sha256(key.public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)).digest()
    ).decode()


def visit(url: str, ca_file: str, milliseconds: int = 5000) -> str:
    """The page's HTML when its scripts have run for this long. That clock stops while a request is pending."""
    with tempfile.TemporaryDirectory() as profile:
        options = [
            *("--headless", "--no-sandbox", "--disable-gpu", "--no-proxy-server", "--disable-background-networking"),
            *("--no-first-run", "--disable-component-update"),
            f"--user-data-dir={profile}",
            f"--ignore-certificate-errors-spki-list={key_digest(url, ca_file)}",
            f"--virtual-time-budget={milliseconds}",
        ]
        done = subprocess.run(
            [str(CHROMIUM), *options, "--dump-dom", url], capture_output=True, text=True, timeout=180, check=True
        )
    return done.stdout

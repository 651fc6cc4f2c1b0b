"""No secret and nothing of one person's machine is in git."""

from __future__ import annotations

import math
import re

from tests.quality.project import CHECKOUT, assert_none, lines_matching, text_of, tracked

FILES = [name for name in tracked() if not name.endswith(("requirements.txt", "requirements-bootstrap.txt"))]
PRIVATE_KEY = re.compile(r"-----BEGIN (?:[A-Z0-9]+ )*PRIVATE KEY-----\s*\n[A-Za-z0-9+/=\s]{100,}")
KNOWN = re.compile(
    r"\b(?:AKIA[0-9A-Z]{16}|gh[pousr]_[A-Za-z0-9]{36}|xox[baprs]-[A-Za-z0-9-]{10,}|glpat-[\w-]{20}|hvs\.[A-Za-z0-9_-]{24,})\b"
)
ASSIGNED = re.compile(
    r"""(?ix) (?:password|passwd|passphrase|secret|token|cookie|api_?key|gossip_key) \w* ["']? \s* [:=] \s* ["']?
        (?P<value>[A-Za-z0-9+/=_.-]{16,})["']?\s*(?:,|$|\#|\})"""
)
BITS = 3.5
ENTROPY_TESTED = (".yml", ".yaml", ".py", ".j2", ".cfg", ".toml", ".ini", ".json", ".sh", ".md", ".mk")


def bits_per_character(value: str) -> float:
    frequencies = [value.count(character) / len(value) for character in set(value)]
    return -sum(frequency * math.log2(frequency) for frequency in frequencies)


def looks_random(value: str) -> bool:
    kinds = sum(bool(re.search(kind, value)) for kind in ("[a-z]", "[A-Z]", "[0-9]"))
    return kinds >= 2 and bool(re.search("[0-9]", value)) and bits_per_character(value) > BITS


def test_no_file_holds_a_private_key_or_an_access_token() -> None:
    assert_none(name for name in FILES if PRIVATE_KEY.search(text_of(name)) or KNOWN.search(text_of(name)))


def test_no_secret_is_assigned_a_random_value() -> None:
    assert_none(
        f"{name}:{number}"
        for name in FILES
        if name.endswith(ENTROPY_TESTED) and not name.startswith("tests/")
        for number, line in enumerate(text_of(name).splitlines(), 1)
        for match in ASSIGNED.finditer(line)
        if looks_random(match["value"]) and not match["value"].startswith("change-me")
    )


def test_the_scan_finds_what_it_should():
    assert looks_random("k3Jf92LsPq0ZxV7bNw4T")
    assert not looks_random("platform_consul_management_token")
    assert ASSIGNED.search("redis_admin_password: k3Jf92LsPq0ZxV7bNw4T")["value"] == "k3Jf92LsPq0ZxV7bNw4T"
    assert not ASSIGNED.search('redis_admin_password: "{{ vault_redis_admin_password }}"')


def test_generated_secrets_are_ignored_by_git():
    ignored = (CHECKOUT / ".gitignore").read_text().splitlines()
    assert "/inventories/lab/group_vars/all/secrets.yml" in ignored
    assert not [name for name in tracked() if name.endswith("/secrets.yml") or name.startswith((".lab/", ".cache/"))]


# Each alternative starts with a literal, so the search skips most of the text.
MACHINE = re.compile(r"/(?<![\w.]/)(?:work|home/\w+|tmp/w)/|\.(?<=[\w-]\.)(?:corp|intra|lan)\b")


def test_no_file_names_a_path_or_server_of_one_machine() -> None:
    assert MACHINE.search("cd /home/ann/src") and MACHINE.search("db.corp") and not MACHINE.search("/srv/home/a/")
    assert_none(lines_matching(MACHINE, [name for name in FILES if name != "tests/quality/test_secrets.py"]))

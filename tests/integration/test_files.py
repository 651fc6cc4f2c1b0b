"""The module files on this machine, in a directory of the test's own."""

from __future__ import annotations

import os

import pytest

from tests.integration.modules import run_module

OWNER = {"owner": str(os.getuid()), "group": str(os.getgid())}


@pytest.mark.parametrize("check", [True, False])
def test_what_is_looked_for_is_what_was_there_before(tmp_path, check):
    (tmp_path / "old").touch()
    (tmp_path / "dangling").symlink_to(tmp_path / "nowhere")
    looked_for = [str(tmp_path / name) for name in ("old", "new", "dangling")]
    files = [
        {"path": str(tmp_path / "old"), "state": "absent", **OWNER},
        {"path": str(tmp_path / "new"), "content": "text", **OWNER},
    ]
    result = run_module("files", {"files": files, "look_for": looked_for}, check)
    assert result["changed_paths"] == [str(tmp_path / "old"), str(tmp_path / "new")]
    assert result["found_paths"] == [str(tmp_path / "old"), str(tmp_path / "dangling")]
    assert (tmp_path / "new").exists() is not check


def test_looking_changes_nothing(tmp_path):
    result = run_module("files", {"files": [], "look_for": [str(tmp_path)]})
    assert not result["changed"]
    assert result["found_paths"] == [str(tmp_path)]


def test_a_file_whose_directory_is_missing_is_named(tmp_path):
    file = {"path": str(tmp_path / "nowhere" / "file"), "content": "text", **OWNER}
    result = run_module("files", {"files": [file]})
    assert f"{tmp_path / 'nowhere'} does not exist" in result["msg"]


DIGEST = "5e" * 32
SECRETS = f"port 80\nacl caller req.hdr(X-Key-Digest) -m str {DIGEST}\ndb.password = s3cret-value\nurl = https://me:s3cret-value@db/\n"


def test_no_secret_is_in_the_diff_or_the_result(tmp_path):
    files = [{"path": str(tmp_path / "file"), "content": SECRETS, **OWNER}]
    result = run_module("files", {"files": files, "_ansible_diff": True})
    assert "port 80" in result["diff"][0]["after"]
    assert DIGEST not in str(result) and "s3cret" not in str(result)
    assert (tmp_path / "file").read_text() == SECRETS


def test_a_changed_secret_is_reported_without_its_value(tmp_path):
    (tmp_path / "file").write_text(SECRETS)
    files = [{"path": str(tmp_path / "file"), "content": SECRETS.replace("s3cret", "0ther"), **OWNER}]
    (diff,) = run_module("files", {"files": files, "_ansible_diff": True})["diff"]
    assert (diff["before"], diff["after"]) == ("", "(only redacted values differ)\n")


def test_a_validation_error_has_both_output_streams(tmp_path):
    validate = "sh -c 'printf rea; echo son; printf sum >&2; echo mary >&2; exit 1' %s"
    result = run_module("files", {"files": [{"path": str(tmp_path / "file"), "content": "", "validate": validate}]})
    assert result["msg"].endswith("failed: reason summary")


def test_no_secret_is_in_a_validation_error(tmp_path):
    files = [{"path": str(tmp_path / "file"), "content": SECRETS, "validate": "sh -c 'cat %s; exit 1'", **OWNER}]
    result = run_module("files", {"files": files})
    assert "port 80" in result["msg"]
    assert DIGEST not in str(result) and "s3cret" not in str(result)


def test_a_link_replaces_a_file_or_another_link_but_no_directory(tmp_path):
    path = tmp_path / "link"
    path.write_text("a file")
    for target in ("/missing/first", "/missing/second"):
        wanted = {"files": [{"path": str(path), "state": "link", "src": target}]}
        assert [run_module("files", wanted, check)["changed"] for check in (True, False, False)] == [True, True, False]
        assert os.readlink(path) == target
    wanted["files"][0]["path"] = str(tmp_path)
    assert "is a directory" in run_module("files", wanted)["msg"]


@pytest.mark.parametrize(
    ("user", "command"),
    [
        ({"name": "nobody", "home": "/nonexistent"}, ""),
        ({"name": "nobody", "groups": ["new-group"]}, "usermod --groups new-group --append nobody"),
        ({"name": "sync", "home": "/srv"}, "usermod --home /srv --shell /usr/sbin/nologin sync"),
        (
            {"name": "new-user", "home": "/srv", "groups": ["a", "b"]},
            "useradd --system --no-create-home --home-dir /srv --shell /usr/sbin/nologin --groups a,b --user-group new-user",
        ),
    ],
)
def test_a_user_is_changed_only_where_it_differs(tmp_path, monkeypatch, user, command):
    log = tmp_path / "log"
    log.touch()
    for name in ("useradd", "usermod"):
        (tmp_path / name).write_text(f'#!/bin/sh\necho {name} "$@" >> {log}\n')
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    for check in (True, False):
        assert run_module("files", {"user": user}, check)["changed"] is bool(command)
    assert log.read_text().strip() == command


def test_root_is_rejected_as_a_daemon_user():
    assert "user.name is root" in run_module("files", {"user": {"name": "root", "home": "/srv"}}, check=True)["msg"]

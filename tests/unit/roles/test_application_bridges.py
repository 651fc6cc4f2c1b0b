"""The script that removes stale bridges from Docker's network database."""

import fcntl
import runpy
from pathlib import Path

import pytest

SCRIPT = runpy.run_path(str(Path(__file__).parents[3] / "roles/application_network/files/forget_bridges.py"))
STALE = (0, b"docker/network/v1.0/bridge/a/", b'{"BridgeName":"app-13"}')
OTHERS = [
    (0, b"docker/network/v1.0/bridge/b/", b'{"BridgeName":"docker_gwbridge"}'),
    (0, b"docker/network/v1.0/network/c/", b'{"BridgeName":"app-13"}' + b" " * 9000),
]


@pytest.fixture
def database(tmp_path):
    path = tmp_path / "local-kv.db"
    path.write_bytes(SCRIPT["encode"]([STALE, *OTHERS], 4096))
    return path


def test_only_the_bridges_of_applications_are_removed(database):
    assert SCRIPT["forget_bridges"](database) == 1
    assert SCRIPT["read"](database.read_bytes()) == OTHERS
    inode = database.stat().st_ino
    assert (SCRIPT["forget_bridges"](database), database.stat().st_ino) == (0, inode)


def test_a_database_in_use_is_not_changed(database):
    with database.open("rb") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        with pytest.raises(BlockingIOError):
            SCRIPT["forget_bridges"](database)
    assert STALE in SCRIPT["read"](database.read_bytes())


def test_a_file_of_another_format_is_not_changed(database):
    database.write_bytes(b"x" * 9000)
    with pytest.raises(ValueError, match="not a bbolt file"):
        SCRIPT["forget_bridges"](database)
    assert database.read_bytes() == b"x" * 9000

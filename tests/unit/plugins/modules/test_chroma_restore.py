"""Backups of Chroma: taken by the program that the timer starts, put back by the module chroma_restore."""

from __future__ import annotations

import gzip
import io
import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from ansible.module_utils.testing import patch_module_args
from ansible_collections.sutazai.platform.plugins.module_utils.chroma import contents
from ansible_collections.sutazai.platform.plugins.modules import chroma_restore

from tests.integration import chroma_servers
from tests.integration.ports import free_ports

ROOT = Path(__file__).resolve().parents[4]
LIBRARY = ("plugins/module_utils/common/backup_files.py", "plugins/module_utils/chroma/contents.py")


@pytest.fixture(params=["imitated", "real"])
def chroma(request, tmp_path):
    if request.param == "real" and not chroma_servers.WHEEL:
        pytest.skip(chroma_servers.MISSING)
    started = chroma_servers.imitated(1) if request.param == "imitated" else chroma_servers.real(tmp_path / "chroma", 1)
    if request.param == "real":
        (tmp_path / "chroma").mkdir()
    with started as (server,):
        yield server.port


@pytest.fixture
def take(chroma, tmp_path):
    """The program with what stands beside it on a host."""
    library, directory = tmp_path / "chroma-backup", tmp_path / "backups"
    library.mkdir()
    directory.mkdir()
    for name in (*LIBRARY, "roles/chroma/files/take-backup"):
        shutil.copy(ROOT / name, library)

    def run(port: int = chroma) -> subprocess.CompletedProcess[str]:
        command = [sys.executable, "-B", str(library / "take-backup"), str(directory), "2", str(port)]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    return run


def restore(capsys, check: bool = False, **arguments) -> dict:
    with patch_module_args({**arguments, "_ansible_check_mode": check}), pytest.raises(SystemExit):
        chroma_restore.main()
    return json.loads(capsys.readouterr().out)


def filled(port: int) -> contents.Server:
    server = contents.Server(port)
    server.ask("POST", "/collections", {"name": "empty"})
    made = {"name": "some", "metadata": {"model": "m"}, "configuration": {"hnsw": {"space": "cosine"}}}
    key = server.ask("POST", "/collections", made)["id"]
    for start in (0, 250):  # more than a page
        ids = [str(number) for number in range(start, start + 250)]
        body = {
            "ids": ids,
            "embeddings": [[int(each) / 3, 1.5, -1.0] for each in ids],
            "documents": [f"text {each}" for each in ids],
        }
        server.ask("POST", f"/collections/{key}/upsert", {**body, "metadatas": [{"stored_at": 1.5}] * 250})
    return server


def held(server: contents.Server) -> dict:
    found = {}
    for collection in server.collections():
        records = {}
        for page in server.pages(collection["id"]):
            vectors = [[round(number, 3) for number in vector] for vector in page["embeddings"]]
            records |= dict(zip(page["ids"], zip(vectors, page["documents"], map(str, page["metadatas"])), strict=True))
        space = collection["configuration_json"].get("hnsw", {}).get("space", "l2")
        found[collection["name"]] = (collection["metadata"], space, records)
    return found


def test_what_was_there_is_there_again(chroma, take, capsys):
    server = filled(chroma)
    before = held(server)
    assert len(before["some"][2]) == 500
    taken = take()
    assert taken.returncode == 0, taken.stderr
    assert '"collection_count": 2, "record_count": 500' in taken.stdout
    path = taken.stdout.partition(": ")[0]
    assert Path(path).stat().st_mode & 0o777 == 0o600

    refused = restore(capsys, path=path, port=chroma)
    assert "Nothing was changed, because Chroma already has 2 collections" in refused["msg"]
    server.ask("DELETE", "/collections/empty")
    assert "Nothing was changed" in restore(capsys, path=path, port=chroma)["msg"]
    server.ask("POST", "/collections", {"name": "since"})
    looked = restore(capsys, check=True, path=path, port=chroma, replace_data=True)
    assert sorted(looked["removed"]) == ["since", "some"] and "since" in held(server)
    restored = restore(capsys, path=path, port=chroma, replace_data=True)
    assert (restored["collection_count"], restored["record_count"]) == (2, 500)
    assert held(server) == before


def test_without_an_answer_there_is_no_backup(take):
    (port,) = free_ports(1)
    failed = take(port)
    assert failed.returncode == 1
    assert failed.stderr.startswith(
        f"No backup of chroma was taken: Chroma does not respond at http://127.0.0.1:{port}/"
    )


def test_a_collection_that_is_deleted_during_the_backup_is_left_out(chroma):
    server = filled(chroma)

    class Deleting(io.StringIO):
        def write(self, line: str) -> int:
            if line.startswith('{"records"'):
                server.ask("DELETE", "/collections/some")
            return super().write(line)

    backup, counts = Deleting(), {"collection_count": 1, "record_count": 0}
    assert contents.save(server, backup) == counts
    server.ask("DELETE", "/collections/empty")
    assert contents.load(server, backup.getvalue().splitlines()) == counts
    assert list(held(server)) == ["empty"]


def test_a_shard_waits_for_a_complete_restore_and_takes_no_backup_until_then(chroma, take, capsys, tmp_path):
    server = filled(chroma)
    before, backup = held(server), Path(take().stdout.partition(": ")[0])
    broken = tmp_path / "broken.gz"
    broken.write_bytes(backup.read_bytes()[:-20])
    assert restore(capsys, path=str(broken), port=chroma, replace_data=True)["failed"]
    assert held(server) == before

    broken.write_bytes(gzip.compress(b'{"collection": {"name": "sutazai.awaiting-restore"}}'))  # the server rejects it
    assert restore(capsys, path=str(broken), port=chroma, replace_data=True)["failed"]
    assert list(held(server)) == [contents.AWAITING_RESTORE]
    assert "the shard is waiting for a restore" in take().stderr
    assert restore(capsys, path=str(backup), port=chroma)["record_count"] == 500
    assert held(server) == before


@pytest.mark.parametrize(
    "content", [b"", gzip.compress(b"text", mtime=0), gzip.compress(b"{}", mtime=0)], ids=["empty", "text", "json"]
)
def test_a_file_that_is_no_backup_deletes_nothing(chroma, capsys, tmp_path, content):
    server, path = filled(chroma), tmp_path / "other.gz"
    path.write_bytes(content)
    for check in (True, False):
        assert "is not a valid backup" in restore(capsys, check, path=str(path), port=chroma, replace_data=True)["msg"]
    assert len(server.collections()) == 2

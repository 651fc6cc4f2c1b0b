"""The block of settings that preflight suggests."""

from __future__ import annotations

import textwrap

import yaml
from ansible_collections.sutazai.platform.plugins.module_utils.applications import confidential, plan
from ansible_collections.sutazai.platform.plugins.plugin_utils.application_suggestions import block, suggestions

from tests.unit.plugins.test_applications_lookup import by_name, needs_compose, shop, write
from tests.unit.plugins.test_applications_volumes import NESTED, platform

pytestmark = needs_compose
ENTRY = {"name": "shop", "compose_file": "files/compose.yml"}


def paste(entry, site):
    """The printed text, and the plan and problems after appending its block to the entry's YAML."""
    text = suggestions([entry], site)
    pasted = yaml.safe_load(textwrap.indent(yaml.safe_dump(entry), "    ") + text.split("\n\n")[2])
    (application,), problems = plan.build([pasted], site)
    return text, application, problems


def test_one_paste_solves_hidden_problems_and_keeps_existing_settings(tmp_path):
    compose_file = """
    services:
      api: {image: a, pid: host, privileged: true, environment: {A: "${KNOWN}", B: "${NEEDED:?}"}, volumes: [./data:/data]}
      admin: {image: a, privileged: true}
      graph: {image: neo4j, ipc: host}
      lost: {build: ./nowhere}
      seed: {image: a}
    """
    write(tmp_path, {"files/compose.yml": compose_file})
    entry = {
        **ENTRY,
        "variables": {"KNOWN": "hidden-one"},
        "variables+": {"OTHER": "hidden-two"},
        "services": {"seed": {"command": ["hidden-three"]}},
        "allow": {"privileged": ["admin"]},
    }
    text, application, problems = paste(entry, platform(tmp_path, neo4j=True))
    assert problems == [] and "hidden" not in text and "remain" not in text
    assert "privileged: [api] # SECURITY" in text and "exclude: [lost] # DROPS" in text
    api, seed = by_name(application)["api"], by_name(application)["seed"]["swarm"]
    assert api["swarm"]["environment"] == {"A": "hidden-one", "B": "{{ vault_shop_needed }}"}
    assert (api["pinned_volumes"], seed["mode"], seed["args"]) == ([], "job", ["hidden-three"])
    assert "hidden-two" in confidential.in_settings([entry])


def test_an_allowed_folder_of_the_repository_is_also_allowed_in_a_clone(tmp_path):
    files = {
        "prod/hosts": "",
        "files/compose.yml": "services: {api: {build: ../source}}",
        "source/Dockerfile": "FROM scratch",
        "other/key": "1",
    }
    for checkout in ("first", "clone"):
        write(tmp_path / checkout, files)
    _text, application, problems = paste(ENTRY, platform(tmp_path / "first"))
    entry = application["settings"]
    assert (problems, entry["allow"]) == ([], {"controller_paths": ["source"]})
    mounts = {"api": {"volumes": ["../source:/source:ro", "../other:/other:ro"]}}
    _applications, (problem,) = plan.build([{**entry, "services": mounts}], platform(tmp_path / "clone"))
    assert "clone/other is a path on the host" in problem.what


def test_named_volumes_keep_shared_folders_shared_and_others_apart(tmp_path):
    write(tmp_path, {"prod/hosts": "", "prod/app/logs/old": "1"})
    entry = shop("""
    replicate_volumes: false
    services:
      api: {image: a, volumes: ["./app/logs:/logs", "./app-logs:/other"]}
      reader: {image: a, volumes: ["./app/logs:/in:ro"]}
    """)
    _text, application, problems = paste(entry, platform(tmp_path))
    assert problems == []
    assert [each["services"] for each in application["volumes"]] == [["api"], ["api", "reader"]]
    assert by_name(application)["reader"]["swarm"]["mounts"][0]["read_only"]


def test_problems_that_no_setting_solves_are_listed(tmp_path):
    write(tmp_path, {"files/compose.yml": NESTED})
    text, _application, (problem,) = paste(ENTRY, platform(tmp_path, volumes=False))
    assert "group volumes has no hosts" in problem.what and problem.what in text.partition("remain")[2]
    assert suggestions([{"name": "shop", "routes+": {}}], platform(tmp_path)) == ""


def test_long_lists_are_wrapped_without_changing_them():
    added = {"ignore": {"no": [f"volumes:/a folder, #{number}" for number in range(30)]}, "exclude": ["1", "On"]}
    text = block(ENTRY, added)
    assert yaml.safe_load(text) == added and max(map(len, text.splitlines())) <= 120


def test_the_block_keeps_postgresql_in_the_cluster_and_mounts_no_missing_file(tmp_path):
    compose_file = """
    services:
      api:
        image: a
        environment: {URL: "postgres://db/pages?sslmode=require"}
        volumes: ["/etc/timezone:/etc/timezone:ro"]
        ports: [3000]
      db: {image: postgres, environment: {POSTGRES_PASSWORD: a}, volumes: [./init:/docker-entrypoint-initdb.d]}
    """
    write(tmp_path, {"files/compose.yml": compose_file, "files/init/pages.sh": "createdb pages"})
    entry = {**ENTRY, "routes": {"api": {"port": 300}}}
    text, application, problems = paste(entry, platform(tmp_path))
    assert "pages" in application["stores"]["postgresql"]["databases"] and len(problems) == 2
    assert "sslmode=disable" in text and "also skip the file" in text and "host_paths" not in text
    assert "route to port 300" in " ".join(application["warnings"])
    (own,), _problems = plan.build([{**application["settings"], "stores": {"db": "none"}}], platform(tmp_path))
    assert "The setting postgresql has no effect" in " ".join(own["warnings"])

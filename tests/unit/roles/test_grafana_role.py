"""What the role grafana writes: nothing that Grafana would take for something else, and no secret where people look."""

from __future__ import annotations

import configparser
import json

import yaml

from tests.odd_passwords import ODD
from tests.unit.roles.rendering import Role, by_path
from tests.unit.roles.role_checks import errors

INVENTORY = {
    "groups": {"all": ["a", "b"], "grafana": ["a"], "victoriametrics": ["b"], "consul_servers": ["b"], "redis": ["b"]},
    "inventory_hostname": "a",
    "platform_address": "10.0.0.1",
    "grafana_package_sha256": "0" * 64,
    "grafana_admin_password": ODD,
    "grafana_metrics_password": ODD,
}


def files(**variables: object) -> dict:
    role = Role("grafana", INVENTORY, **variables)
    assert errors(role) == []
    managed = [*role.value("__grafana_files"), *role.value("__grafana_secret_files")]
    return by_path([file for file in managed if file.get("state") != "absent"])


def test_settings_are_of_grafana_and_of_the_operator():
    text = files(grafana_settings={"auth.ldap": {"enabled": True}, "users": {"default_theme": "light"}})[
        "/etc/grafana/grafana.ini"
    ]["content"]
    settings = configparser.RawConfigParser()
    settings.read_string(text)
    assert settings["server"]["protocol"] == "https"
    assert settings["server"]["http_addr"] == "10.0.0.1"
    assert dict(settings["users"]) == {"allow_sign_up": "false", "default_theme": "light"}
    assert settings["auth.ldap"]["enabled"] == "true"
    assert ODD not in text


def test_who_has_the_metrics_is_asked_with_the_password_as_it_is():
    """Grafana puts variables in where a value has a $, unless it is doubled."""
    path = "/etc/grafana/provisioning/datasources/platform.yaml"
    file = files()[path]
    metrics, alerts = yaml.safe_load(file["content"])["datasources"]
    assert file["mode"] == "0640"
    assert metrics["url"] == "https://victoriametrics.service.consul:8428"
    assert "$" in ODD
    assert metrics["secureJsonData"]["basicAuthPassword"].replace("$$", "$") == ODD
    assert metrics["secureJsonData"]["basicAuthPassword"].replace("$$", "").count("$") == 0
    assert metrics["secureJsonData"]["tlsCACert"] == "$__file{/etc/sutazai/pki/ca.crt}"
    assert alerts["jsonData"]["serverName"] == "alertmanager.service.consul"
    assert len(yaml.safe_load(files(grafana_alertmanager_url="")[path]["content"])["datasources"]) == 1


def test_dashboards_ask_the_source_that_is_there():
    written = files()
    boards = [
        json.loads(file["content"]) for path, file in written.items() if path.startswith("/etc/grafana/dashboards/")
    ]
    used = {panel["datasource"]["uid"] for board in boards for panel in board["panels"] if "datasource" in panel}
    sources = yaml.safe_load(written["/etc/grafana/provisioning/datasources/platform.yaml"]["content"])["datasources"]
    assert used == {sources[0]["uid"]}
    assert {board["title"] for board in boards} == {"Overview", "Hosts", "Redis", "Consul", "Backups", "Status"}


def test_wrong_settings_are_refused():
    wrong = (
        {"grafana_package_sha256": "abc"},
        {"grafana_admin_password": "short"},
        {"grafana_settings": {"users": "x"}},
    )
    for variables in (*wrong, {"grafana_metrics_url": "http://plain"}):
        assert errors(Role("grafana", INVENTORY, **variables))


def test_a_value_with_a_comment_character_is_quoted():
    text = files(grafana_settings={"smtp": {"password": "abc#def;ghi"}})["/etc/grafana/grafana.ini"]["content"]
    assert 'password = """abc#def;ghi"""' in text.splitlines()


def test_settings_that_grafana_would_misread_are_refused():
    settings = {"auth": {"ldap": {"enabled": True}}, "auth.generic_oauth": {"scopes": ["openid"]}}
    (error,) = errors(Role("grafana", INVENTORY, grafana_settings=settings))
    assert "auth.ldap, auth.generic_oauth.scopes" in error


def test_another_version_needs_its_url():
    (error,) = errors(Role("grafana", INVENTORY, grafana_version="13.4.0"))
    assert "must name version 13.4.0" in error

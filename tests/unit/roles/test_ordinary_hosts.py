"""What the roles do about cloud-init, proxies and cloned host names."""

from __future__ import annotations

from typing import Any

from tests.unit.roles.rendering import Role
from tests.unit.roles.role_tasks import written


def base_file(path: str, **variables: object) -> dict[str, Any]:
    return written(Role("base", {}, **variables), path)


def test_cloud_init_gets_a_setting_that_outranks_user_data() -> None:
    assert base_file("/etc/sutazai/cloud-init.cfg")["content"] == "manage_etc_hosts: false"
    for unit in ("cloud-init", "cloud-init-"):
        drop_in = base_file(f"/etc/systemd/system/{unit}.service.d/sutazai-cloud-init.conf")["content"]
        assert "Environment=CLOUD_CFG=/etc/sutazai/cloud-init.cfg" in drop_in.splitlines()


def test_consul_ignores_a_proxy_in_systemds_environment() -> None:
    drop_in = base_file("/etc/systemd/system/consul.service.d/sutazai-no-proxy.conf")["content"]
    assert "\nUnsetEnvironment=http_proxy https_proxy" in drop_in


def test_apt_uses_the_download_proxy_unless_it_has_its_own() -> None:
    given = {"platform_download_proxy": "http://u:p@proxy:3128", "platform_download_no_proxy": ["mirror.example.com"]}
    shared = base_file("/etc/apt/apt.conf.d/90sutazai", **given)
    assert 'Proxy "http://u:p@proxy:3128";\nAcquire::http::Proxy::mirror.example.com "DIRECT";' in shared["content"]
    assert shared["mode"] == "0600"
    own = base_file("/etc/apt/apt.conf.d/90sutazai", **given, platform_package_proxy="http://apt:3142")
    assert 'Proxy "http://apt:3142";' in own["content"] and "DIRECT" not in own["content"]


def test_the_autoscaler_reports_under_the_inventorys_name() -> None:
    role = Role("autoscaler", {"inventory_hostname": "agent-2.example.com", "ansible_facts": {"hostname": "debian"}})
    assert role.value("autoscaler_node") == "agent-2"

"""Names resolve whichever program manages resolv.conf. Each test boots Debian in a container that has no link to this machine's network."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import time

import pytest

from lab import aptsources
from tests.integration.modules import ROOT, run_ansible

pytestmark = pytest.mark.skipif(
    os.getuid() != 0 or not shutil.which("systemd-nspawn"), reason="needs root and systemd-container"
)
IFUP = "echo iface eth0 inet dhcp >/etc/network/interfaces; ifup eth0"
STATIC = "ip address replace 192.0.2.9/24 dev eth0; echo nameserver 192.0.2.$(cat /server)"
#: The packages, the command that starts the network, and the command that announces another server if DHCP does not.
OWNERS = {
    "dhcpcd": ("dhcpcd-base", IFUP, ""),
    "dhclient": ("isc-dhcp-client", IFUP, ""),
    "resolvconf": ("isc-dhcp-client resolvconf", IFUP, ""),
    "openresolv": ("dhcpcd-base openresolv", IFUP, ""),
    "resolved": ("isc-dhcp-client systemd-resolved", IFUP, ""),
    "NetworkManager": ("network-manager", "nmcli connection add type ethernet ifname eth0 save no", ""),
    "static": ("resolvconf", *[f"{STATIC} | resolvconf -a eth0.inet"] * 2),
    "mount": ("", f"{STATIC} >/mounted; mount --bind /mounted /etc/resolv.conf", f"{STATIC} >/mounted"),
}
DNSMASQ = "dnsmasq --conf-file=/dev/null --pid-file= --no-resolv --bind-interfaces"
#: Only the announced address has a DNS server. Clients renew every 4 s.
PROVIDER = f"""n=$(cat /server); systemctl stop provider || true
systemd-run --unit=provider ip netns exec provider {DNSMASQ} -k --listen-address=192.0.2.$n --host-record=outside.test,198.51.100.$n \
  --no-ping --dhcp-range=192.0.2.10,192.0.2.20,2m --dhcp-authoritative --dhcp-option=6,192.0.2.$n --dhcp-option=option:T1,4"""
BOOT = f"""#!/bin/sh -e
ip netns add provider; ip link add eth0 up type veth peer name s0 netns provider; ip -n provider link set s0 up
for n in 53 54 55; do ip -n provider address add 192.0.2.$n/24 dev s0; done
{DNSMASQ} --listen-address=127.0.0.1 --port=8600 --host-record=consul.service.consul,203.0.113.1
{PROVIDER}
"""
OUTSIDE = "getent ahostsv4 outside.test | grep -q 198.51.100.$(cat /server)"
BOTH = f"getent ahostsv4 consul.service.consul >/dev/null && {OUTSIDE}"
RENEWALS = "$(journalctl -qu provider | grep -c DHCPACK)"
CGROUP = 'mount -t cgroup2 none /sys/fs/cgroup; mkdir -p "$0"; echo $$ >"$0/cgroup.procs"; exec "$@"'


@pytest.fixture(scope="module", params=["bookworm", "trixie"])
def image(request, tmp_path_factory):
    root = tmp_path_factory.mktemp("image") / "root"
    download = "apt-get -qy --download-only --no-install-recommends install"
    hooks = [f'--customize-hook=chroot "$1" {download} {packages}' for packages, *_commands in OWNERS.values()]
    options = ["--variant=apt", "--skip=cleanup/apt", "--include=systemd-sysv,dbus,python3,ifupdown,dnsmasq-base"]
    sources = aptsources.sources(aptsources.discover(), request.param)
    subprocess.run(["mmdebstrap", *options, *hooks, request.param, root, *sources], check=True)
    return root


class Host:
    def __init__(self, directory):
        self.directory, self.root, self.process = directory, directory / "root", None
        self.cgroup = f"/sys/fs/cgroup/sutazai-test-{os.getpid()}"

    def boot(self):
        options = [
            "--boot",
            "--private-network",
            "--register=no",
            "--keep-unit",
            "--resolv-conf=off",
            "--console=passive",
        ]
        nspawn = ["systemd-nspawn", *options, f"--machine=test-{os.getpid()}", f"--directory={self.root}"]
        self.process = subprocess.Popen(
            ["unshare", "--mount", "sh", "-ec", CGROUP, self.cgroup, *nspawn], stdout=subprocess.DEVNULL
        )
        init = f"$(pgrep --parent {self.process.pid} --exact systemd)"
        (self.directory / "sh").write_text(f'#!/bin/sh\nexec nsenter --all --target "{init}" /bin/sh "$@"')
        (self.directory / "sh").chmod(0o755)
        self.run("systemctl is-system-running | grep -E 'running|degraded'", seconds=120)

    def stop(self):
        self.process.terminate()
        self.process.wait(120)

    def reboot(self, server):
        self.stop()
        (self.root / "server").write_text(str(server))
        self.boot()

    def run(self, script, seconds=0):
        command, deadline = [self.directory / "sh", "-ec", script], time.monotonic() + seconds
        while subprocess.call(command):
            assert time.monotonic() < deadline, (script, self.run("cat /etc/resolv.conf; journalctl -n 40"))
            time.sleep(0.5)

    def play(self, *tasks):
        variables = {"ansible_shell_executable": str(self.directory / "sh"), "ansible_python_interpreter": "/python"}
        variables |= {
            "consul_gossip_key": "A" * 43 + "=",
            "platform_consul_management_token": "0" * 8 + "-0000" * 4 + "0" * 8,
        }
        variables |= {"consul_servers": ["host"], "consul_tls_ca_file": "/none", "platform_address": "192.0.2.9"}
        play = {"hosts": "host", "connection": "local", "gather_facts": False, "vars": variables, "tasks": tasks}
        play["vars_files"] = [str(ROOT / "playbooks/parts/uninstall/vars/roles.yml")]
        (self.directory / "play.yml").write_text(json.dumps([play]))
        done = run_ansible("ansible-playbook", "-i", "host,", str(self.directory / "play.yml"))
        print(done.stdout, done.stderr)
        return done.stdout

    def converge(self):
        role = {"name": "sutazai.platform.consul", "rolespec_validate": False}
        return self.play(*({"include_role": {**role, "tasks_from": name}} for name in ("preflight", "dns")))


@pytest.fixture
def host(image, tmp_path):
    found = Host(tmp_path)
    subprocess.run(["cp", "-a", image, found.root], check=True)
    (found.root / "etc/resolv.conf").write_text("")
    (found.root / "python").symlink_to("/usr/bin/python3")  # a module cannot start outside the container
    found.boot()
    yield found
    found.stop()
    subprocess.run(
        [
            "unshare",
            "--mount",
            "sh",
            "-ec",
            'mount -t cgroup2 none /sys/fs/cgroup; find "$0" -type d -delete',
            found.cgroup,
        ],
        check=True,
    )
    shutil.rmtree(found.root)


@pytest.mark.parametrize("owner", OWNERS)
def test_names_survive_renewals_a_reboot_and_the_uninstallation(host, owner):
    packages, start, announce = OWNERS[owner]
    host.run(f"mkdir /etc/sutazai; apt-get -qq --no-install-recommends install {packages}")
    (host.root / "etc/rc.local").write_text(BOOT + start)
    (host.root / "etc/rc.local").chmod(0o755)
    host.reboot(server=53)
    host.run(OUTSIDE, seconds=90)
    assert "failed=0" in host.converge()
    host.run(BOTH, seconds=90)
    if owner in ("dhcpcd", "dhclient"):  # no lookup fails during two renewals
        host.run(f"n={RENEWALS}; until [ {RENEWALS} -gt $((n + 2)) ]; do {BOTH} || exit 1; done")
    host.run(f"echo 54 >/server; {PROVIDER}; {announce}")
    host.run(BOTH, seconds=90)
    host.reboot(server=55)
    host.run(BOTH, seconds=90)
    assert "changed=0" in host.converge()
    roles = "{{ [__uninstall_roles.consul, __uninstall_roles.base] }}"
    assert "failed=0" in host.play({"sutazai.platform.uninstall": {"roles": roles}})
    host.run(f"! grep -rs consul /etc/resolv.conf /etc/dhcp /usr/lib/dhcpcd | grep . && {OUTSIDE}")


@pytest.mark.parametrize(
    ("obstacle", "message"),
    [
        ("mount --bind -o ro /etc/resolv.conf /etc/resolv.conf", "is read-only"),
        (f"{DNSMASQ} --listen-address=127.0.0.1", "cannot listen on 127.0.0.1:53"),
    ],
)
def test_a_host_that_cannot_use_the_forwarder_is_not_changed(host, obstacle, message):
    host.run(obstacle)
    assert message in (output := host.converge())
    assert "changed=0" in output

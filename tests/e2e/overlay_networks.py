"""Encrypted overlays on Debian's kernel (lab/vm.py). Two network namespaces are the Swarm's nodes. Runs only by name:

pytest -s tests/e2e/overlay_networks.py
"""

from __future__ import annotations

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.applications import plan

from lab import vm
from lab.console import Console
from tests.e2e.virtual_machine import LAB, Guest, role

NODES = {"a": "192.0.2.1", "b": "192.0.2.2"}
# Docker's own containerd times out under emulation. With gso_max_segs, the links carry real packet sizes.
NODE = """
ip netns add $n
ip link add to$n type veth peer eth0 netns $n
ip link set to$n master provider up
ip -n $n address add $address/24 dev eth0
ip -n $n link set eth0 gso_max_segs 1 up
ip -n $n link set lo up
systemd-run -u docker-$n -p Type=notify -p NotifyAccess=all nsenter --net=/run/netns/$n unshare --uts sh -c "hostname $n; exec dockerd \
    -H unix:///run/$n.sock --containerd /run/containerd/containerd.sock --containerd-namespace $n \
    --data-root /var/lib/$n --exec-root /run/$n --pidfile /run/$n.pid"
echo "#!/bin/sh
exec sudo nsenter --net=/run/netns/$n unshare --mount --propagation slave \
    sh -c 'mount --bind /run/$n.sock /run/docker.sock; exec python3 \\"\\$@\\"' - \\"\\$@\\"" \
    > /usr/bin/python3-$n
chmod +x /usr/bin/python3-$n
tar -C /usr/bin -c busybox | docker -H unix:///run/$n.sock import - 127.0.0.1:1/busybox
"""
A, B = (f"docker -H unix:///run/{name}.sock" for name in NODES)


class Cloud(Guest):
    def network(self, rule: str, mtu: int = 1500) -> None:
        self.shell(f"""
            echo 'table netdev provider; delete table netdev provider
                table netdev provider {{ chain hosts {{ type filter hook ingress devices = {{ toa, tob }} priority 0; {rule}; }}; }}' | nft -f -
            for n in a b; do ip -n $n link set eth0 mtu {mtu}; ip link set to$n mtu {mtu}; done
        """)

    def deploy(self, fails: bool = False) -> str:
        """Loads each node's firewall, and applies the role."""
        entry = {"name": "web", "services": {"api": {"image": "api:1"}}}
        applications, problems = plan.build(
            [entry], plan.Platform(self.directory, None, plan.DEFAULT_SUBNET, {"agents": True})
        )
        assert not problems
        hosts = {
            name: {"platform_address": address, "ansible_python_interpreter": f"/usr/bin/python3-{name}"}
            for name, address in NODES.items()
        }
        firewall = {"cmd": "nft -f -", "stdin": "{{ lookup('sutazai.platform.firewall_policy').ruleset }}"}
        return self.play(
            {"ansible.builtin.command": firewall},
            role("application_network"),
            groups={"swarm_managers": {"a": hosts["a"]}, "agents": hosts},
            fails=fails,
            application_network_applications=applications,
            application_network_test_seconds=90,
        )


@pytest.fixture(scope="module")
def cloud(tmp_path_factory):
    directory = tmp_path_factory.mktemp("vm")
    console = Console(directory, "vm", 1)
    made = Cloud(console, vm.ensure_image(console, LAB), directory)
    try:
        made.boot()
        made.shell("""
            sysctl -w net.ipv4.ip_forward=1
            systemctl mask docker.socket
            systemctl start containerd
            touch /run/docker.sock
            ip link add provider up type bridge
        """)
        for name, address in NODES.items():
            made.shell(f"n={name} address={address}{NODE}")
        made.shell(f"""
            iptables -A FORWARD -j ACCEPT
            {A} swarm init --advertise-addr {NODES["a"]} --dispatcher-heartbeat 60s
            {B} swarm join --token $({A} swarm join-token -q worker) {NODES["a"]}
        """)
        yield made
    finally:
        made.cut_power()


def test_the_deployment_stops_if_the_network_drops_esp(cloud):
    cloud.network("ip protocol esp drop")
    output = cloud.deploy(fails=True)
    assert "No packet passes through an overlay network to b. Allow ESP" in output, output[-3000:]
    left = cloud.shell(f"{A} network ls; {A} service ls; {A} images; {B} images")
    assert "overlay-test" not in left and "web_" not in left, left + output[-3000:]


def test_the_deployment_stops_if_the_network_has_a_lower_mtu_than_the_interfaces(cloud):
    # TCP still works, as with a clamped segment size. Otherwise, Swarm could not even start the test's containers.
    cloud.network("ip protocol esp ip length > 1450 drop")
    output = cloud.deploy(fails=True)
    assert "to b, but full-size packets do not. Set application_network_mtu" in output, output[-3000:]


def test_a_large_response_crosses_a_network_with_a_low_mtu_that_drops_fragments(cloud):
    cloud.network("ip frag-off & 0x3fff != 0 drop", mtu=1450)
    cloud.deploy()
    create = f"{A} service create -q --no-resolve-image --network web_default"
    server = "/busybox head -c 100000 /dev/urandom > /large; exec /busybox httpd -f -h /"
    size = cloud.shell(f"""
        {create} --name api --constraint node.hostname==b 127.0.0.1:1/busybox /busybox sh -c '{server}' > /dev/null
        {create} --name client --constraint node.hostname==a 127.0.0.1:1/busybox /busybox sleep 3600 > /dev/null
        timeout 120 {A} exec $({A} ps -qf name=client) /busybox wget -qO- http://api/large | wc -c
    """)
    assert size == "100000"

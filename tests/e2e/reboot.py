"""One host of each group of the lab is rebooted by playbooks/rolling_reboot.yml. Not collected with the other tests: clusters miss a member meanwhile."""

from __future__ import annotations

from tests.tools.e2e import captured

# A container has the machine's boot_id; its first process is its own.
STARTED = "cut -d ' ' -f 22 /proc/1/stat"


def test_one_host_of_each_group(platform):
    nodes = {group[0].name: group[0] for name in platform.groups if (group := platform.group(name))}
    before = {name: node.run(STARTED) for name, node in nodes.items()}
    options = "rolling_reboot_when=always rolling_reboot_updates=none"
    done = captured("playbooks/rolling_reboot.yml", f"--limit={','.join(nodes)}", "-e", options)
    print(done.stdout)
    assert done.returncode == 0, done.stdout[-5000:] + done.stderr
    assert [name for name, node in nodes.items() if node.run(STARTED) == before[name]] == []

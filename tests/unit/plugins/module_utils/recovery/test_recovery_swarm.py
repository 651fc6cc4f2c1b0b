"""The recovery's next step needs a restarted Docker that leads the Swarm again."""

from unittest import mock

from ansible_collections.sutazai.platform.plugins.module_utils.recovery import swarm


def test_a_forced_new_cluster_restarts_docker_and_waits_for_the_leader():
    module = mock.Mock(**{"run_command.side_effect": [(code, "", "") for code in (0, 0, 1, 0)]})
    swarm.force_new_cluster(module, "10.0.0.1")
    commands = [" ".join(call.args[0][:3]) for call in module.run_command.call_args_list]
    assert commands == ["docker swarm init", "systemctl restart docker", "docker node ls", "docker node ls"]

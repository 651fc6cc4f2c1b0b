---
# Apply the role swarm first. The inventory has the groups rabbitmq and redis, and sets platform_address for each host.
# The inventory also sets agent_rabbitmq_user, agent_redis_user and their passwords, so that the roles rabbitmq and redis create these users.
- name: Run ten agents in the Swarm
  hosts: swarm_managers:agents
  become: true
  any_errors_fatal: true # if one manager refuses the settings, the others don't begin
  vars:
    agent_replicas: 10
    agent_image_source: registry
    agent_registry_password: "{{ vault_registry_password }}"
  roles:
    - sutazai.platform.agent

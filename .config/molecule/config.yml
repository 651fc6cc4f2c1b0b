---
# Shared by every scenario; molecule/<role>/molecule.yml adds its hosts, their groups and the role's variables, nothing else.
# A second scenario of a role is called molecule/<role>_<what>, with the role's name in its provisioner.env.MOLECULE_ROLE.
# Roles that are looked at by the same tests say so with MOLECULE_TESTS: tests/e2e/test_<that>.py instead of test_<role>.py.
# `make molecule SCENARIO=redis DEBIAN=12` runs one. The groups that mean something here:
#   converge                    hosts that the scenario's role is applied to
#   prepare_base, prepare_pki,  hosts that get these roles beforehand
#   prepare_consul, prepare_patroni, prepare_rabbitmq, prepare_redis, prepare_runtime, prepare_haproxy, prepare_docker,
#   prepare_swarm
driver:
  name: default
dependency:
  name: galaxy
  enabled: false
prerun: false
provisioner:
  name: ansible
  # The shared variables come first, so that a scenario's own win.
  ansible_args:
    - --inventory=${MOLECULE_PROJECT_DIRECTORY}/.config/molecule/inventory
  config_options:
    defaults:
      any_errors_fatal: true
      callbacks_enabled: sutazai.platform.warm_workers
      display_skipped_hosts: false
      fact_caching: memory
      forks: 10
      gathering: smart
      inject_facts_as_vars: false
      interpreter_python: /usr/bin/python3
      result_format: yaml
    ssh_connection:
      pipelining: true
      ssh_args: -o ControlMaster=auto -o ControlPersist=60s -o ServerAliveInterval=15 -o KexAlgorithms=curve25519-sha256
  env:
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_PROJECT_DIRECTORY}/.ansible/collections
    ANSIBLE_INJECT_FACT_VARS: "false"
  playbooks:
    create: ${MOLECULE_PROJECT_DIRECTORY}/.config/molecule/create.yml
    prepare: ${MOLECULE_PROJECT_DIRECTORY}/.config/molecule/prepare.yml
    converge: ${MOLECULE_PROJECT_DIRECTORY}/.config/molecule/converge.yml
    verify: ${MOLECULE_PROJECT_DIRECTORY}/.config/molecule/verify.yml
    destroy: ${MOLECULE_PROJECT_DIRECTORY}/.config/molecule/destroy.yml
verifier:
  name: ansible
scenario:
  # On the fresh host, and again on the converged one, `check` must pass.
  check_sequence: [check]
  converge_sequence: [create, prepare, converge]
  create_sequence: [create, prepare]
  destroy_sequence: [destroy]
  test_sequence: [destroy, create, prepare, check, converge, idempotence, check, verify, side_effect, destroy]

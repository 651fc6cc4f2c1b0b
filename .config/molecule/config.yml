---
# Settings of every scenario; see docs/contribute/molecule.md.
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
      callback_result_format: yaml
    ssh_connection:
      pipelining: true
      ssh_args: -o ControlMaster=auto -o ControlPersist=60s -o ServerAliveInterval=15 -o KexAlgorithms=curve25519-sha256
  env:
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_PROJECT_DIRECTORY}/.ansible/collections
    ANSIBLE_INJECT_FACT_VARS: "false"
  playbooks:
    create: ${MOLECULE_PROJECT_DIRECTORY}/.config/molecule/create.yml
    prepare: ${MOLECULE_PROJECT_DIRECTORY}/.config/molecule/prepare.yml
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

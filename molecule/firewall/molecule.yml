---
platforms:
  - name: molecule-firewall-1
    groups: [converge]
provisioner:
  playbooks:
    side_effect: ${MOLECULE_PROJECT_DIRECTORY}/tests/e2e/firewall_rollback.yml
  inventory:
    group_vars:
      converge:
        firewall_enabled: true

---
# The roles that need only Debian packages. The group redis only adds a service name to a certificate.
platforms:
  - name: molecule-default-1
    groups: [converge]
  - name: molecule-default-2
    groups: [redis]
provisioner:
  env:
    MOLECULE_TESTS: base pki firewall backups
  playbooks:
    side_effect: ${MOLECULE_PROJECT_DIRECTORY}/tests/e2e/firewall_rollback.yml
  inventory:
    group_vars:
      all:
        firewall_enabled: true

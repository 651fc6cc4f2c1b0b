---
# Rolls back the most recently started phase, and keeps all data that was written since.
#   ansible-playbook -i inventories/production -i inventories/legacy sutazai.platform.migrate.rollback
#   -e migration_back_to=1  roll back to the end of phase 1. Use 0 to undo the whole migration on both sides
- name: Roll back the migration
  ansible.builtin.import_playbook: ../parts/migrate.yml
  vars: {__migration_phase: 0, __migration_back: true}

---
# Migration phase 1: copies the data of the old platform and keeps the copy up to date. Clients keep using the old platform.
#   ansible-playbook -i inventories/production -i inventories/legacy sutazai.platform.migrate.phase1_prepare
# Add --check to print the plan and any blockers. If the run is interrupted, run it again to resume. See docs/migrate/procedure.md.
- name: Run migration phase 1 (copy the data)
  ansible.builtin.import_playbook: ../parts/migrate.yml
  vars: {__migration_phase: 1, __migration_back: false}

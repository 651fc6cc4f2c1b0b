---
# Migration phase 3: switches writes to the new platform. Reverse replication keeps the old platform up to date, so a rollback is possible.
#   ansible-playbook -i inventories/production -i inventories/legacy sutazai.platform.migrate.phase3_cutover
# Add --check to print the plan and any blockers. If the run is interrupted, run it again to resume. See docs/migrate/procedure.md.
- name: Run migration phase 3 (cutover)
  ansible.builtin.import_playbook: ../parts/migrate.yml
  vars: {__migration_phase: 3, __migration_back: false}

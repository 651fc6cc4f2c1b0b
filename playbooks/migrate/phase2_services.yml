---
# Migration phase 2: compares the copy with the original, switches RabbitMQ, and shifts traffic to the new platform in steps.
#   ansible-playbook -i inventories/production -i inventories/legacy sutazai.platform.migrate.phase2_services
# Add --check to print the plan and any blockers. If the run is interrupted, run it again to resume. See docs/migrate/procedure.md.
- name: Run migration phase 2 (compare the data and shift traffic)
  ansible.builtin.import_playbook: ../parts/migrate.yml
  vars: {__migration_phase: 2, __migration_back: false}

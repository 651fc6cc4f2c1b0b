---
# Finishes the migration, at least migration_parallel_days after phase 3. Reverse replication stops and the old platform can be switched off.
# A rollback is no longer possible afterwards.
#   ansible-playbook -i inventories/production -i inventories/legacy sutazai.platform.migrate.finish
- name: Finish the migration
  ansible.builtin.import_playbook: ../parts/migrate.yml
  vars: {__migration_phase: 4, __migration_back: false}

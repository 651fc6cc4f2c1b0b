---
# Replicates the tables, columns and queues that a release has added during the migration, in the current direction. Safe to repeat.
#   ansible-playbook -i inventories/production -i inventories/legacy sutazai.platform.migrate.release
- name: Replicate the objects of a release
  ansible.builtin.import_playbook: ../parts/migrate.yml
  vars: {__migration_phase: 0, __migration_back: false}

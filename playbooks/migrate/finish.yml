---
# Lets the old platform go, migration_parallel_days after phase 3: it isn't kept current any more and may be switched off. There is no way back from here.
#   ansible-playbook -i inventories/production -i inventories/legacy playbooks/migrate/finish.yml
- name: The end
  ansible.builtin.import_playbook: ../parts/migrate.yml
  vars: {__migration_phase: 4, __migration_back: false}

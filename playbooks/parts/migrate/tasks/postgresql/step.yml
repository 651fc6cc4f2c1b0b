---
# The playbook has run check.yml for all databases before a switch or a retirement starts.
- name: Create the reverse replication slots of all databases before the first cutover
  ansible.builtin.include_tasks: reserve.yml
  when:
    - migration_step.name == 'switch' and not __migration_back
    - patroni_rest_password is defined or __migration_postgresql_databases | length > 1

- name: Run or roll back step {{ migration_step.id }}
  ansible.builtin.include_tasks: databases.yml
  vars:
    __migration_postgresql_call:
      step: "{{ 'compare' if migration_step.name == 'confirm' else migration_step.name }}"
      back: "{{ __migration_back }}"
      check: false

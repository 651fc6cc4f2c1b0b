---
# Runs __migration_postgresql_call ({step, back, check}) for each database, and stops at the first failure. `append` keeps the last result.
- name: Validate migration_postgresql_databases
  ansible.builtin.assert:
    that:
      - __migration_postgresql_listed is not string and __migration_postgresql_listed is not mapping
      - __migration_postgresql_listed | select('mapping') | map('list') | flatten | difference(__keys) | length == 0
      - __migration_postgresql_databases | map(attribute='name') | select | unique | length == __migration_postgresql_databases | length
      - __migration_postgresql_databases | map(attribute='new_name') | select | unique | length == __migration_postgresql_databases | length
    quiet: true
    fail_msg: >-
      migration_postgresql_databases is {{ __migration_postgresql_listed | to_json }}. Set it to a list of database names, or of dictionaries with the
      keys {{ __keys | join(', ') }}. Each database needs its own name and its own new_name.
  vars:
    __keys: [name, new_name, tables, leave, pgbouncer_database]
  when: __migration_postgresql_listed | length > 0

# Where the new database's leader is: its superuser comes through the socket alone.
- name: Find the leader of the new PostgreSQL cluster
  sutazai.platform.patroni_cluster_info:
    members: "{{ __migration_postgresql_patroni.members }}"
    port: "{{ __migration_postgresql_patroni.port }}"
    ca_file: "{{ __migration_postgresql_patroni.ca_file }}"
    wait_for: leader
    wait_seconds: 60
  delegate_to: "{{ groups['postgresql'] | first }}"
  register: __migration_leader
  when: patroni_rest_password is defined and __migration_postgresql_call.step != 'force'

- name: Reset the result of the PostgreSQL step
  ansible.builtin.set_fact:
    __migration_result: {done: true, says: [], evidence: {}, inventory: [], reserved: []}
  when: not __migration_postgresql_call.append | default(false)

- name: Run the PostgreSQL step for each database
  ansible.builtin.include_tasks: database.yml
  loop: "{{ __migration_postgresql_databases }}"
  loop_control: {loop_var: __migration_postgresql_database, label: "{{ __migration_postgresql_database.name }}"}

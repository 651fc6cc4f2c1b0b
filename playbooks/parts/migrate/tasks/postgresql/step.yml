---
# The playbook has run check.yml for all databases before a switch or a retirement starts.
- name: Create the reverse replication slots of all databases before the first cutover
  ansible.builtin.include_tasks: reserve.yml
  when:
    - migration_step.name == 'switch' and not __migration_back
    - patroni_rest_password is defined or __migration_postgresql_databases | length > 1

# A database that has switched is unavailable to the application until the last one has.
- name: Compare the rows of all databases before the first one switches
  when: migration_step.name == 'switch' and __migration_postgresql_databases | length > 1 and not ansible_check_mode
  block:
    - name: Compare the rows of each database
      ansible.builtin.include_tasks: databases.yml
      vars:
        __migration_postgresql_call: {step: verify, back: "{{ __migration_back }}", check: false}
    - name: Record the comparisons for the switches
      ansible.builtin.set_fact:
        __migration_postgresql_verified: "{{ __migration_result.evidence }}"
    - name: Print the results of the comparisons
      ansible.builtin.debug:
        msg: "{{ __migration_result.says }}"

- name: Drop the slot and subscription of an interrupted rehearsal
  ansible.builtin.include_tasks: databases.yml
  vars: {__migration_postgresql_call: {step: rehearse, back: true, check: false}}
  when: migration_step.name == 'copy' and __migration_back

- name: Run or roll back step {{ migration_step.id }}
  ansible.builtin.include_tasks: databases.yml
  vars:
    __migration_postgresql_call:
      step: "{{ 'compare' if migration_step.name == 'confirm' else migration_step.name }}"
      back: "{{ __migration_back }}"
      check: false

# A slot waits for all running transactions, so no database may still be copying.
- name: Rehearse the rollback of all databases
  ansible.builtin.include_tasks: databases.yml
  vars: {__migration_postgresql_call: {step: rehearse, back: false, check: false, append: true}}
  when: migration_step.name == 'copy' and not __migration_back and __migration_result.done and not ansible_check_mode

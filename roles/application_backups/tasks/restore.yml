---
- name: Validate restore_from
  ansible.builtin.assert:
    that: application_backups_restore_from | string is match('([0-9]{8}T[0-9]{6}Z)?$')
    fail_msg: restore_from is '{{ application_backups_restore_from }}'. Set it to a time such as 20261124T220000Z. Nothing was restored.
    quiet: true

- name: Start the application's restore
  ansible.builtin.import_tasks: begin.yml

- name: Plan the application's restore
  ansible.builtin.include_tasks: step.yml
  loop:
    - {key: inspect, value: find the application's data}
    - {key: plan, value: select the backup}
  loop_control: &step {loop_var: __application_backups_step}

- name: Require consent to replace the application's data
  ansible.builtin.assert:
    that: application_backups_restore_replace_data | bool or ansible_check_mode
    fail_msg: >-
      The restore stops {{ application_backups_application }} and replaces its data with the selected backup. To confirm, add
      -e restore_replace_data=true. Nothing was restored.
    quiet: true

- name: Restore the application
  when: not ansible_check_mode and __application_backups_results.plan.values() | map(attribute='parts', default={}) | select | list | length > 0
  block:
    - name: Replace the application's data
      ansible.builtin.include_tasks: step.yml
      loop:
        - {key: stage, value: load and check the backup next to the live data}
        - {key: hold, value: stop the services}
        - {key: drain, value: wait until the containers have stopped}
        - {key: preserve, value: back up the current data}
        - {key: confirm, value: check the backup of the current data}
        - {key: activate, value: replace the data}
        - {key: release, value: start the services}
      loop_control: *step
  always:
    - name: Clean up after the application's restore
      ansible.builtin.include_tasks: step.yml
      loop: [{key: finish, value: delete the temporary copies}]
      loop_control: *step

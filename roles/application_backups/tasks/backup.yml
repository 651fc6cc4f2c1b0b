---
- name: Start the applications' backup
  ansible.builtin.import_tasks: begin.yml

- name: Back up the applications
  ansible.builtin.include_tasks: step.yml
  loop:
    - {key: take, value: save the applications' data}
    - {key: report, value: check that the backups are complete}
  loop_control: {loop_var: __application_backups_step}
  when: not ansible_check_mode

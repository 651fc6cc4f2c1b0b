---
- name: Store the applications' plan
  ansible.builtin.set_fact:
    __applications_plan: "{{ applications_plan }}"
  run_once: true # noqa: run-once[task] - the plan is the same for all hosts
  no_log: true

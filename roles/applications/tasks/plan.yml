---
- name: Store the applications' plan
  ansible.builtin.set_fact:
    __applications_plan: >-
      {{ applications_plan | sutazai.platform.application_release(**__applications_release) if __applications_release is defined else applications_plan }}
  run_once: true # noqa: run-once[task] - the plan is the same for all hosts
  no_log: true

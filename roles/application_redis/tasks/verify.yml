---
- name: Read the plan
  ansible.builtin.import_tasks: plan.yml
  when: __application_redis_plan is not defined

- name: Check every application's Redis
  ansible.builtin.import_tasks: health.yml
  vars:
    __application_redis_selected: "{{ __application_redis_names }}"
    __application_redis_wait_seconds: "{{ application_redis_verify_wait_seconds }}"

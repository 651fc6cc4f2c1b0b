---
- name: Fail if nothing is being replicated
  ansible.builtin.assert:
    that: __replicated | length > 0
    quiet: true
    fail_msg: >-
      Neither PostgreSQL, Redis nor RabbitMQ is being replicated.
      Run sutazai.platform.migrate.release only after phase 1 and before sutazai.platform.migrate.finish.
  vars: &replicated
    __steps: "{{ __migration.state.steps }}"
    __replicated: "{{ __migration_replicated | select('in', __migration_components) }}"

- name: Replicate the new objects of each component
  ansible.builtin.include_tasks: part.yml
  loop: "{{ __replicated }}"
  loop_control: {loop_var: __migration_component}
  vars:
    <<: *replicated
    migration_step: {id: "{{ __migration_component }}.release", component: "{{ __migration_component }}", name: release}

---
# Read-only. An operator who gets a refusal can rely on nothing having changed.
- name: Take the inventory of the old platform
  ansible.builtin.include_tasks: inventory.yml
  when: __migration_phase in [1, 4] and not __migration_back

# An interrupted switch can leave both sides read-only, so no other component may delay its completion. Each step also repeats its own checks.
- name: Run the checks of each pending switch and retirement
  ansible.builtin.include_tasks: "{{ migration_step.component }}/check.yml"
  loop: "{{ __migration.due | selectattr('name', 'in', ['stop', 'switch', 'retire', 'end']) }}"
  loop_control: {loop_var: migration_step, label: "{{ migration_step.id }}"}
  when:
    - __migration_back or __first.name != 'switch' or __migration.state.steps[__first.id].status | default('') != 'begun'
    # The old broker has no consumers until the rollback has started the old containers.
    - not (migration_step.id == 'rabbitmq.switch' and __migration_starts_old_containers)
  vars:
    __first: "{{ __migration.due | first }}"

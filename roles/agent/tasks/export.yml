---
- name: Read the settings of the agent service
  sutazai.platform.swarm_service_info:
    name: "{{ agent_name }}"
  check_mode: false
  register: __agent_live

- name: Fail if the agent service does not exist
  ansible.builtin.assert:
    that: __agent_live.exists
    fail_msg: "{{ __agent_live.problems | join('\n') }}"
    quiet: true

# How many there are is the autoscaler's concern where it sets the number. The image isn't known by its name there, but by its id.
- name: Export the agent settings as role variables
  ansible.builtin.set_fact:
    agent_export: "{{ __now | combine({} if agent_autoscaled | bool else {'agent_replicas': __agent_live.settings.replicas}) }}"
  vars:
    __restart: "{{ __agent_live.settings.restart_policy }}"
    # By its key: a dictionary has a method of that name.
    __update: "{{ __agent_live.settings['update'] }}"
    __rollback: "{{ __agent_live.settings.rollback }}"
    __now:
      agent_constraints: "{{ __agent_live.settings.constraints }}"
      agent_max_replicas_per_node: "{{ __agent_live.settings.max_replicas_per_node }}"
      agent_limit_cpus: "{{ __agent_live.settings.limits.cpus }}"
      agent_limit_memory_bytes: "{{ __agent_live.settings.limits.memory_bytes }}"
      agent_limit_processes: "{{ __agent_live.settings.process_limit }}"
      agent_reservation_cpus: "{{ __agent_live.settings.reservations.cpus }}"
      agent_reservation_memory_bytes: "{{ __agent_live.settings.reservations.memory_bytes }}"
      agent_update_parallelism: "{{ __update.parallelism }}"
      agent_update_delay_seconds: "{{ __update.delay_seconds }}"
      agent_update_failure_action: "{{ __update.failure_action }}"
      agent_update_monitor_seconds: "{{ __update.monitor_seconds }}"
      agent_update_order: "{{ __update.order }}"
      agent_rollback_parallelism: "{{ __rollback.parallelism }}"
      agent_rollback_delay_seconds: "{{ __rollback.delay_seconds }}"
      agent_rollback_order: "{{ __rollback.order }}"
      agent_restart_condition: "{{ __restart.condition }}"
      agent_restart_delay_seconds: "{{ __restart.delay_seconds }}"
      agent_restart_max_attempts: "{{ __restart.max_attempts }}"
      agent_restart_window_seconds: "{{ __restart.window_seconds }}"
      agent_stop_grace_seconds: "{{ __agent_live.settings.stop_grace_seconds }}"

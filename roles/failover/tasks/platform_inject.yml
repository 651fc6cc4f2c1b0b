---
- name: Inject and revert the fault {{ __failover_step.label ~ (' (check only)' if __failover_check_only | default(false) else '') }}
  sutazai.platform.failover_fault:
    fault: "{{ __failover_step.fault }}"
    unit: "{{ __failover_step.unit | default('ai-agent' if __failover_step.fault == 'pause_containers' else '') }}"
    also: "{{ __failover_step.also | default(omit) }}"
    peers: "{{ __failover_step.peers }}"
    percent: "{{ __failover_step.percent | default(omit) }}"
    delay_seconds: "{{ __failover_step.delay_seconds | default(omit) }}"
    power_off: "{{ __failover_step.power_off | default(omit) }}"
    power_on: "{{ __failover_step.power_on | default(omit) }}"
    hold_seconds: "{{ __failover_step.hold_seconds }}"
    guard_seconds: "{{ failover_guard_seconds }}"
  delegate_to: "{{ __failover_step.runs_on }}"
  become: "{{ __failover_step.runs_on != 'localhost' }}"
  check_mode: "{{ __failover_check_only | default(false) }}"
  register: __failover_injected

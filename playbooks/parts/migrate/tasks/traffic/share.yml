---
- name: Set the traffic weight and compare error rates and latency
  sutazai.platform.migration_traffic:
    share: "{{ __before if __migration_back else __to }}"
    otherwise: "{{ omit if __migration_back else __before }}"
    lower_only: "{{ __migration_back }}"
    watch_seconds: "{{ __migration_gate.watch_seconds }}"
    requests: "{{ __migration_gate.requests }}"
    errors_points: "{{ __migration_gate.errors_points }}"
    slower: "{{ __migration_gate.slower }}"
    patience_seconds: "{{ __migration_gate.patience_seconds }}"
  delegate_to: "{{ groups['legacy_gateway'] | first }}"
  register: __migration_result
  vars:
    __to: "{{ migration_step.name | regex_replace('^to_', '') | int }}"
    __before: "{{ ([0] + __migration_shares) | select('lt', __to | int) | max }}"

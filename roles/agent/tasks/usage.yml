---
- name: Check the arguments
  ansible.builtin.assert:
    that: item.holds
    fail_msg: "{{ item.otherwise }}"
    quiet: true
  loop:
    - holds: "{{ __agent_switches | length <= 1 }}"
      otherwise: Give only one of stop_consumer, resume_consumer, stop_model and resume_model.
    - holds: "{{ stop_consumer is undefined or stop_consumer | string in __agent_consumer_names }}"
      otherwise: "stop_consumer must be one of: {{ __agent_consumer_names | join(', ') }}."
    - holds: "{{ stop_model is undefined or stop_model | string in __agent_reported_models }}"
      otherwise: "stop_model must be one of: {{ __agent_reported_models | join(', ') }}."
    - holds: "{{ __agent_reachable_worker | length > 0 }}"
      otherwise: No reachable host in the group agents has the command sutazai-usage. Start a host, or run sutazai.platform.workers.
  loop_control:
    label: "{{ 'passed' if item.holds else item.otherwise | truncate(60) }}"
  when: not item.holds

- name: Set the stop switch
  ansible.builtin.command:
    argv: [/usr/local/sbin/sutazai-usage, "{{ item.split('_')[0] }}", "--{{ item.split('_')[1] }}={{ lookup('ansible.builtin.vars', item) }}"]
  delegate_to: "{{ __agent_reachable_worker }}"
  loop: "{{ __agent_switches }}"
  register: __agent_switched
  changed_when: __agent_switched.stdout is match('Stopped|Resumed')

- name: Read the stop switch and the budgets
  ansible.builtin.command:
    argv: "{{ ['/usr/local/sbin/sutazai-usage', 'show'] + agent_consumer_limits | map(attribute='name') | list }}"
  delegate_to: "{{ __agent_reachable_worker }}"
  register: __agent_usage
  check_mode: false
  changed_when: false # only reads

- name: Print the stop switch and the budgets
  sutazai.platform.display_text:
    lines: "{{ __agent_switched.results | map(attribute='stdout', default='') | select | list + __agent_usage.stdout_lines }}"

---
# Runs one step of programs/sutazai_offsite/applications on all hosts. If one host has a problem, all hosts fail together.
- name: "Run the step on each host: {{ __application_backups_step.value }}"
  ansible.builtin.command:
    argv: ["{{ __application_backups_program }}", "{{ __application_backups_step.key }}"]
    stdin: "{{ __application_backups_request | to_json }}"
  vars:
    __application_backups_request:
      application: "{{ application_backups_application }}"
      from: "{{ application_backups_restore_from }}"
      without: "{{ application_backups_restore_without.split(',') | select | list }}"
      host: "{{ application_backups_restore_host }}"
      accept_data_loss: "{{ application_backups_restore_accept_data_loss | bool }}"
      may_skip: "{{ __application_backups_may_skip | default(false) }}"
      run: "{{ __application_backups_run }}"
      time: "{{ __application_backups_time }}"
      results: "{{ __application_backups_results }}"
  register: __application_backups_command
  changed_when: __application_backups_step.key not in ['inspect', 'plan', 'drain', 'confirm', 'report']
  failed_when: __application_backups_command.rc is undefined
  ignore_unreachable: true
  any_errors_fatal: false
  check_mode: false # in check mode, the callers run only steps that read

- name: Collect the hosts' results
  ansible.builtin.set_fact:
    __application_backups_results: "{{ __application_backups_results | combine({__application_backups_step.key: __application_backups_outcome}) }}"
    __application_backups_lines: "{{ __application_backups_outcome.values() | map(attribute='lines', default=[]) | flatten }}"
    __application_backups_problems: >-
      {% for host, result in __application_backups_outcome.items() if result.problems | default([]) %}{{ host }}: {{ result.problems | join(' ') }}
      {% endfor %}
    __application_backups_time: "{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}"
  run_once: true

- name: Print the hosts' messages
  sutazai.platform.display_text:
    lines: "{{ __application_backups_lines }}"
  run_once: true
  when: __application_backups_lines | length > 0

- name: Fail if the step has failed on a host
  ansible.builtin.assert:
    that: not __application_backups_problems
    fail_msg: "{{ __application_backups_problems or '' }}"
    quiet: true

---
# Moves an application that can run on only one side, with its volumes, graph and vectors. Each part is safe to repeat.
- name: Take the inventory of the old Docker host
  ansible.builtin.import_tasks: report.yml

- name: Record where the application runs
  ansible.builtin.set_fact:
    __migration_runs_on: >-
      {{ ['old'] * (__migration_containers.running_services | length > 0) + ['new'] * (__migration_services.stopped_services | length == 0) }}

- name: Stop the application on the platform if it runs on both sides
  ansible.builtin.import_tasks: platform.yml
  vars: {__migration_state: stopped}
  when: __migration_runs_on == ['old', 'new']

- name: Compare the volumes before the stop
  ansible.builtin.include_tasks: "../volumes/{{ __volumes_file }}.yml"
  loop: [connect, nodes]
  loop_control: {loop_var: __volumes_file}
  vars:
    __volumes: {step: compare}
  when: "'volumes' in __migration_configured"

- name: Compare the vectors and copy their changes before the stop
  ansible.builtin.include_tasks: "../{{ __migration_store }}/step.yml"
  loop: "{{ __migration_stores_without_relay | select('in', ['chroma', 'qdrant']) }}"
  loop_control: {loop_var: __migration_store}
  vars:
    __migration_prepares: true
    migration_step: {id: "{{ __migration_store }}.switch", component: "{{ __migration_store }}", name: switch}

- name: Copy the files that have changed during the comparisons
  ansible.builtin.include_tasks: ../volumes/nodes.yml
  vars:
    __volumes: {step: catch_up}
  when: "'volumes' in __migration_configured and not ansible_check_mode"

- name: Move the application while the migration proxy holds the requests
  when: not ansible_check_mode
  block:
    - name: Take the inventory again after the comparison
      ansible.builtin.include_tasks: report.yml
    - name: Record the start of the application's stop
      ansible.builtin.set_fact:
        __migration_stop_began: "{{ now().timestamp() }}"
    - name: Hold new requests, and let the running ones finish
      sutazai.platform.migration_traffic:
        hold_seconds: 300
        may_be_down: "{{ __migration_back }}"
        finish_seconds: "{{ __migration_traffic_host.migration_gateway_finish_seconds | default(10) }}"
      delegate_to: "{{ groups['legacy_gateway'] | first }}"
      when: "'traffic' in __migration_configured"
    - name: Stop one side and start the other
      ansible.builtin.include_tasks: exchange.yml
      vars: {__migration_is_prepared: true}
  rescue:
    - name: Record why the application was not moved
      ansible.builtin.set_fact:
        __migration_failure: >-
          {{ ansible_failed_result.results | default([ansible_failed_result]) | select('failed') | map(attribute='msg', default='') | join(' ') }}
        __migration_returns: "{{ __migration_runs_on == (['new'] if __migration_back else ['old']) }}"
    - name: Start the application again where it ran before
      ansible.builtin.include_tasks: exchange.yml
      vars:
        __migration_back: "{{ __migration_runs_on == ['old'] }}"
      when: __migration_returns
    - name: Report why the application was not moved
      ansible.builtin.fail:
        msg: >-
          {{ __migration_failure }}
          {{ 'The application runs where it ran before.' if __migration_returns else 'The application may be down.' }} Fix the cause, and run this again.
  always:
    - name: Release the held requests
      sutazai.platform.migration_traffic:
        hold_seconds: 0
        may_be_down: true
      delegate_to: "{{ groups['legacy_gateway'] | first }}"
      when: "'traffic' in __migration_configured"

- name: Record the duration of the application's stop
  ansible.builtin.set_fact:
    __migration_moved:
      done: true
      says: "{{ [__says] + __migration_copies.results | default([]) | map(attribute='says') | flatten }}"
      evidence: {pause_seconds: "{{ __seconds }}"}
  vars:
    __says: The application now runs on the {{ 'old host' if __migration_back else 'platform' }}. It was stopped for {{ __seconds }} s.
    __seconds: "{{ (now().timestamp() - __migration_stop_began | float) | round(1) }}"
  when: not ansible_check_mode

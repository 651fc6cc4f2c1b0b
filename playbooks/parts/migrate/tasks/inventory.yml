---
# Lists everything on the old platform as moved, left behind or blocking. Changes nothing on any server.
- name: Reset the inventory of the old platform
  ansible.builtin.set_fact:
    __migration_inventory: {}

- name: Take the inventory of each component
  ansible.builtin.include_tasks: inventory_of.yml
  loop: "{{ __migration_components }}"
  loop_control: {loop_var: __migration_component}

- name: Write the migration report on the controller
  ansible.builtin.copy:
    dest: "{{ __migration_report_file }}"
    content: "{{ lookup('ansible.builtin.template', 'report.md.j2') | sutazai.platform.masked }}"
    mode: "0600"
  delegate_to: localhost
  become: false
  changed_when: false # the report is output
  when: not ansible_check_mode

- name: Print the summary of the migration report
  ansible.builtin.debug:
    msg: >-
      {%- set lines = [] -%}
      {%- for component, entries in __migration_inventory.items() -%}
      {%- set counts = [] -%}
      {%- for kind, moved in entries | selectattr('status', 'eq', 'moved') | rejectattr('kind', 'eq', 'forecast') | groupby('kind') -%}
      {%- set _ = counts.append(kind ~ ' (' ~ moved | length ~ ')') -%}
      {%- endfor -%}
      {%- set _ = lines.append(component ~ ': moved: ' ~ (counts | join(', ') or 'nothing')) -%}
      {%- for entry in entries | selectattr('kind', 'eq', 'forecast') -%}
      {%- set _ = lines.append(component ~ ': ' ~ entry.name ~ ': ' ~ entry.reason) -%}
      {%- endfor -%}
      {%- for entry in entries | selectattr('status', 'eq', 'left') -%}
      {%- set _ = lines.append((component ~ ': left behind: ' ~ entry.kind ~ ' ' ~ entry.name ~ '. ' ~ entry.reason) | trim) -%}
      {%- endfor -%}
      {%- endfor -%}
      {{ lines + (['Not examined, because the inventory has no host in these groups: ' ~ __migration_absent | join(', ')] if __migration_absent else [])
         + ([] if ansible_check_mode else ['The full report is ' ~ __migration_report_file]) }}

- name: Fail if anything blocks the migration
  ansible.builtin.assert:
    that: __blockers | length == 0
    quiet: true
    fail_msg: "This run has changed nothing. Fix these blockers first: {{ __blockers | join(' ') }}"
  vars:
    __reasons: "{{ __migration_inventory.values() | flatten | selectattr('status', 'eq', 'blocking') | map(attribute='reason') | unique }}"
    __blockers: "{{ range(1, __reasons | length + 1) | map('regex_replace', '^(.+)$', '(\\1)') | zip(__reasons) | map('join', ' ') }}"

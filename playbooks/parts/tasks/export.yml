---
# One component's live state, read on this host: kept in __exports, and in __drift what differs from the inventory.
# A host that can't be read is a finding, not the end of the run.
- name: Read one component's live configuration
  block:
    - name: Export the live configuration of {{ component.role }}
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ component.role }}"
        tasks_from: export
        public: true

    - name: Record the live configuration and the drift
      ansible.builtin.set_fact:
        __exports: "{{ __exports | default({}) | combine({component.group: __live}, recursive=true) }}"
        __drift: "{{ __drift | default([]) + __found }}"
      vars:
        __live: "{{ lookup('ansible.builtin.vars', component.role ~ '_export') }}"
        __names: "{{ __live.keys() | list }}"
        __intended: "{{ dict(__names | zip(query('ansible.builtin.vars', *__names, default='(not set)'))) }}"
        __found: >-
          {{ __intended | sutazai.platform.drift_differences(__live)
             | map('combine', {'component': component.role, 'host': inventory_hostname}) | list }}
  rescue:
    - name: Record that the component could not be read
      ansible.builtin.set_fact:
        __drift: >-
          {{ __drift | default([]) + [{'component': component.role, 'host': inventory_hostname, 'variable': '(state)',
             'kind': 'unreadable', 'intended': none, 'live': ansible_failed_result.msg | default('no message') | sutazai.platform.masked}] }}

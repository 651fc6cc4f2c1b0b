---
# Detects configuration drift: compares the settings, users and members of the running clusters with the inventory. Changes nothing.
# The run fails if it finds a difference, so that a timer or CI job can raise an alert. Use --limit to compare only some hosts.
#   -e drift_report_only=true  print the differences without failing
- name: Read the live configuration
  ansible.builtin.import_playbook: parts/read_clusters.yml

- name: Compare the live configuration with the inventory
  hosts: "{{ groups | sutazai.platform.hosts_with('export') }}"
  become: false
  gather_facts: false
  vars:
    # A host that didn't answer has noted nothing.
    __rows: >-
      {%- set rows = [] -%}
      {%- for host in ansible_play_hosts_all -%}
      {%- set _ = rows.extend(hostvars[host].__drift
          | default([{'component': '', 'host': host, 'variable': '(host)', 'kind': 'unreadable', 'intended': none, 'live': none}])) -%}
      {%- endfor -%}
      {{ rows }}
  tasks:
    - name: Print the differences
      ansible.builtin.debug:
        msg: "{{ __rows | sutazai.platform.drift_table or ['No drift: the live configuration matches the inventory.'] }}"
      run_once: true # noqa: run-once[task] only says something

    - name: Fail if the live configuration differs from the inventory
      ansible.builtin.assert:
        that: __rows | length == 0
        quiet: true
        fail_msg: >-
          The live configuration differs from the inventory; see the table above. Run sutazai.platform.site to apply the inventory, or update the inventory.
          sutazai.platform.export writes the live configuration as variables.
      run_once: true # noqa: run-once[task] one verdict for all
      delegate_to: localhost
      when: not drift_report_only | default(false) | bool

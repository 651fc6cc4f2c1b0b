---
# Exports the live configuration as inventory variables: shared values go to group_vars/<group>.yml, and the rest to host_vars/<host>.yml.
# Changes nothing on the hosts. Secrets cannot be exported, so add them yourself.
#   -e export_directory=DIR  the output directory. The default is .cache/export/<platform_name> in the current directory
- name: Read the live configuration
  ansible.builtin.import_playbook: parts/read_clusters.yml

- name: Write the live configuration as inventory variables
  hosts: "{{ groups | sutazai.platform.hosts_with('export') }}"
  become: false
  gather_facts: false
  vars:
    __directory: "{{ export_directory | default('.cache/export/' ~ platform_name) | realpath }}"
    # {group: {group: what its hosts share, hosts: {host: its own}}}
    __shapes: >-
      {%- set shapes = {} -%}
      {%- for group in ansible_play_hosts_all | map('extract', hostvars) | map(attribute='__exports', default={}) | map('list') | flatten | unique -%}
      {%- set exports = {} -%}
      {%- for host in ansible_play_hosts_all if group in (hostvars[host].__exports | default({})) -%}
      {%- set _ = exports.update({host: hostvars[host].__exports[group]}) -%}
      {%- endfor -%}
      {%- if exports -%}
      {%- set _ = shapes.update({group: exports | sutazai.platform.inventory_shape}) -%}
      {%- endif -%}
      {%- endfor -%}
      {{ shapes }}
    __unread: >-
      {%- set unread = [] -%}
      {%- for host in ansible_play_hosts_all -%}
      {%- for row in hostvars[host].__drift | default([{'kind': 'unreadable', 'live': 'unreachable'}]) if row.kind == 'unreadable' -%}
      {%- set _ = unread.append(host ~ ': ' ~ row.live) -%}
      {%- endfor -%}
      {%- endfor -%}
      {{ unread }}
    __files: >-
      {%- set files = {} -%}
      {%- for group, shape in __shapes.items() -%}
      {%- set _ = files.update({'group_vars/' ~ group ~ '.yml': shape.group}) -%}
      {%- for host, values in shape.hosts.items() -%}
      {%- set path = 'host_vars/' ~ host ~ '.yml' -%}
      {%- set _ = files.update({path: files.get(path, {}) | combine(values)}) -%}
      {%- endfor -%}
      {%- endfor -%}
      {{ files | dict2items }}
  tasks:
    - name: Create the export directories
      ansible.builtin.file:
        path: "{{ __directory }}/{{ item }}"
        state: directory
        mode: "0700"
      loop: [group_vars, host_vars]
      run_once: true # noqa: run-once[task] on the controller
      delegate_to: localhost

    - name: Write the variable files
      ansible.builtin.copy:
        dest: "{{ __directory }}/{{ item.key }}"
        content: |
          ---
          # Exported from {{ platform_name }} by sutazai.platform.export. Add the secrets yourself.
          {{ item.value | to_nice_yaml(indent=2, width=120) | sutazai.platform.masked }}
        mode: "0600"
      loop: "{{ __files }}"
      loop_control:
        label: "{{ item.key }}"
      run_once: true # noqa: run-once[task] on the controller
      delegate_to: localhost

    - name: Fail if a host or component could not be read
      ansible.builtin.assert:
        that: __unread | length == 0
        quiet: true
        fail_msg: "The export in {{ __directory }} is incomplete. Could not read: {{ __unread | join('; ') }}"
        success_msg: "Written to {{ __directory }}"
      run_once: true # noqa: run-once[task] one verdict for all
      delegate_to: localhost

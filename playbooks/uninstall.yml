---
# Removes the platform's services, programs and system settings from the hosts. See docs/start/install.md#uninstall.
# Without uninstall_confirm, the playbook only prints its plan. If it is interrupted, run it again.
#   -e uninstall_confirm=prod       the value of platform_name
#   -e uninstall_delete_data=true   also delete the data, the backups on the hosts, and the services' settings
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__guard_only_reads: "{{ uninstall_confirm is undefined }}", __guard_record: false}

- name: Uninstall the platform
  # The old servers of a migration are not part of the platform.
  hosts: "{{ groups['all'] | reject('in', groups | select('match', 'legacy_') | map('extract', groups) | flatten) | list }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  vars_files: [parts/uninstall/vars/roles.yml]
  vars:
    # A host that has left a group may still have that group's files.
    __groups: >-
      {%- set merged = dict(groups) -%}
      {%- for name in groups | select('search', '_removed$') -%}
      {%- set _ = merged.update({name[:-8]: groups[name[:-8]] | default([]) + groups[name]}) -%}
      {%- endfor -%}
      {{ merged }}
    # The host's record is deleted with the data, so this file lets an interrupted run continue.
    __begun: /var/lib/sutazai.uninstall-{{ platform_name }}
    __recorded: "{{ __pki_deployed.results[0].deployed.platform | default('') == platform_name | string or __uninstall_begun.stat.exists }}"
    __roles: "{{ __groups | sutazai.platform.roles_with('main', inventory_hostname, gateway_engine | default('')) | map(attribute='role') }}"
  module_defaults:
    sutazai.platform.uninstall:
      roles: "{{ __roles | map('extract', __uninstall_roles) | list }}"
      delete_data: "{{ uninstall_delete_data | default(false) }}"
  tasks:
    - name: List the platform's services, packages and data
      sutazai.platform.uninstall:
      check_mode: true
      changed_when: false # it only reads
      register: __uninstall_plan

    - name: Check for an interrupted uninstallation
      ansible.builtin.stat: {path: "{{ __begun }}"}
      register: __uninstall_begun

    - name: Fail if a host has software or data, but no record of this platform
      ansible.builtin.assert:
        that: __recorded or not (__uninstall_plan.units or __uninstall_plan.packages or __uninstall_plan.data)
        quiet: true
        fail_msg: >-
          Nothing was changed, because {{ inventory_hostname }} has no record of the platform {{ platform_name }}. Check the host's address, or exclude the
          host with --limit. If an earlier release has installed the host, run the playbook base with --tags pki, which writes the record.

    - name: Print the plan of the uninstallation
      sutazai.platform.display_text:
        lines:
          - "{{ inventory_hostname }}:{{ '' if __recorded else ' The platform is not installed here.' }}"
          - "  Stop {{ __uninstall_plan.units | length }} units, and remove these packages: {{ __uninstall_plan.packages | join(' ') or 'none' }}"
          - "  {{ 'DELETE' if __uninstall_plan.deletes_data else 'Keep' }} this data: {{ __uninstall_plan.data | join(' ') or 'none' }}"

    - name: Fail unless uninstall_confirm names the platform
      ansible.builtin.assert:
        that: uninstall_confirm | default('') | string == platform_name
        quiet: true
        fail_msg: Nothing was changed. To carry out the plan above, add -e uninstall_confirm={{ platform_name }}.
      run_once: true # noqa: run-once[task] the same for all hosts
      when: not ansible_check_mode

    - name: Skip the hosts without the platform
      ansible.builtin.meta: end_host
      when: not __recorded

    - name: Mark the uninstallation as started
      ansible.builtin.copy: {dest: "{{ __begun }}", content: "", mode: "0600"}
      when: __uninstall_plan.deletes_data

    # On all hosts first, so that the stores are still there for open requests and tasks.
    - name: Stop the timers, the edge, the workers and the containers
      sutazai.platform.uninstall:
        only_stop: ["*.timer", "*-watchdog.*", keepalived.*, haproxy.*, "celery-worker@*", sutazai-autoscaler*, docker.*]

    # The next installation starts Docker before it installs this script.
    - name: Remove the applications' stale bridges from Docker's data
      ansible.builtin.command:
        cmd: /usr/bin/python3 -I /usr/local/lib/sutazai/forget-bridges /etc/docker/daemon.json
        removes: /usr/local/lib/sutazai/forget-bridges
      register: __uninstall_bridges
      changed_when: __uninstall_bridges.stdout.startswith('Removed')
      # A database with an unknown layout must not prevent the uninstallation.
      failed_when: __uninstall_bridges.rc != 0 and ' was not changed' not in __uninstall_bridges.stderr

    - name: Stop PostgreSQL while the backup repositories accept its last WAL
      sutazai.platform.uninstall:
        only_stop: [patroni.*]

    - name: Stop the remaining services and remove the platform
      sutazai.platform.uninstall:

    - name: Remove the marker of the uninstallation
      ansible.builtin.file: {path: "{{ __begun }}", state: absent}

---
# Restores the services that an application's last release changed. Needs no Compose file, runs no job and restores no data.
#   -e application=shop  the application
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__skip_down_hosts: true}

- name: Roll back an application's last release
  hosts: "{{ 'swarm_managers' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: false
  vars:
    __rollback_manager: >-
      {{ ansible_play_hosts | map('extract', hostvars) | selectattr('__rollback_ping.ping', 'defined')
         | map(attribute='inventory_hostname') | first | default('') }}
  tasks:
    - name: Test the connection to the manager
      ansible.builtin.ping:
      register: __rollback_ping
      ignore_unreachable: true

    - name: Check the arguments and the managers
      ansible.builtin.assert:
        that: __rollback_named and __rollback_manager | length > 0
        fail_msg: >-
          {{ 'No host in swarm_managers is reachable. Start a manager.' if __rollback_named
             else 'Pass -e application=NAME, and no service. A rollback covers all services of the last release.' }}
        quiet: true
      vars:
        __rollback_named: "{{ application | default('') | string is match('[a-z]') and service is undefined and services is undefined }}"
      run_once: true

    - name: Restore the services of the previous release
      sutazai.platform.application_services:
        name: "{{ application }}"
        state: previous
        down: "{{ groups['platform_down'] | default([]) | map('extract', hostvars, 'platform_address') }}"
        abandon: "{{ [abandon_data | default([])] | flatten | map('split', ',') | flatten | select | list }}"
        wait_seconds: "{{ applications_deploy_seconds | default(omit) }}"
        parallel_services: "{{ applications_parallel_services | default(omit) }}"
      when: inventory_hostname == __rollback_manager

# Last, because an outdated edge must not delay a rollback.
- name: Compare the edge's routes with the inventory
  ansible.builtin.import_playbook: parts/applications/check_routes.yml
  vars: {__routes_of: "{{ application | default('') }}"}

---
# Stops the run if an application would leave data behind, or is deployed but not listed. See docs/run/volumes.md#leave-data-behind.
# Import it before check_keys.yml, which records the inventory as applied. If the Swarm is down then, stores.yml repeats the check.
- name: Find the hosts that are down
  ansible.builtin.import_playbook: ../find_down_hosts.yml

- name: Check that the applications keep their data
  # hostvars is undefined before a run's first play.
  hosts: >-
    {{ 'all' | sutazai.platform.existing_groups(groups)
       if groups['swarm_managers'] | default([]) and not (hostvars | default({})).values() | selectattr('__data_compared', 'defined') | list else [] }}
  become: true
  gather_facts: false
  any_errors_fatal: true
  run_once: true # noqa: run-once[play] one result for all hosts
  tags: [always]
  vars:
    __managers: "{{ groups['swarm_managers'] | reject('in', groups['platform_down'] | default([])) | list }}"
    __complete: "{{ __data_results.results | selectattr('complete', 'defined') | selectattr('complete') | list | length > 0 }}"
  tasks:
    - name: Check the applications and their Compose files
      sutazai.platform.preflight_inventory:
        print_problems: true
      check_mode: true
      when:
        - applications | default([], true) | length > 0
        - __preflight_inventory is not defined # site.yml has checked them

    - name: Compare the stores and volumes in use with the inventory
      sutazai.platform.application_data_info:
        applications: "{{ query('sutazai.platform.applications', 'data') }}"
        abandon: "{{ [abandon_data | default([])] | flatten | map('split', ',') | flatten | select | list }}"
        move: "{{ [move_volumes | default([])] | flatten | map('split', ',') | flatten | select | list }}"
      delegate_to: "{{ item }}"
      loop: "{{ __managers | select('in', ansible_play_hosts) | list + __managers | reject('in', ansible_play_hosts) | list }}"
      loop_control: {break_when: "__data_results.complete | default(true)"}
      register: __data_results

    - name: Fail if no Swarm manager can list the services
      ansible.builtin.fail:
        msg: No store was changed, because the Swarm cannot show which data is in use. {{ __errors | first }} Run the playbook status.
      vars: {__errors: "{{ __data_results.results | map(attribute='error') | select | list if __managers else ['All managers are down.'] }}"}
      when: __data_required | default(false) and applications | default([], true) | length > 0 and not __complete and __errors | length > 0

    - name: Record that the data was compared
      ansible.builtin.set_fact: {__data_compared: true}
      when: __complete

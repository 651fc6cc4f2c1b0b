---
# Patches and reboots hosts one at a time, leaders last. Each host is drained first and verified afterwards. The run stops at the first host that does
# not come back. Cluster services keep their version: use rolling_upgrade.yml for those.
#   -e rolling_reboot_updates=security     security (the default), all or none
#   -e rolling_reboot_when=needed          needed (the default) or always
#   -e rolling_reboot_window=22:00-04:00   maintenance window, by the controller's clock. No host is started outside it; run again for the rest
#   -e rolling_reboot_before=1795547363    only hosts booted before this Unix timestamp. The default is the start of the run
#   -e rolling_reboot_timeout_seconds=900  how long to wait for a host to boot
#   --check                                print the hosts to patch or reboot, and their order
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml

- name: Validate the options and find the hosts to patch or reboot
  ansible.builtin.import_playbook: parts/reboot/plan.yml

# They don't serve, so there is nothing to lose, and without them no other can be spared.
- name: Return hosts to service that an interrupted run left drained
  hosts: "{{ 'rolling_reboot_away' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  serial: 1
  any_errors_fatal: true
  vars_files: &variables [parts/drain/vars/components.yml, parts/reboot/vars/reboot.yml]
  tasks:
    - name: Patch and reboot this host
      ansible.builtin.include_tasks: parts/reboot/tasks/reboot_turn.yml
      when: not ansible_check_mode

- name: Verify that the hosts without a reboot can take over requests
  ansible.builtin.import_playbook: parts/drain/peers.yml
  vars:
    __draining: "{{ groups['rolling_reboot_due'] | default([]) }}"

- name: Plan the reboot order
  hosts: "{{ 'rolling_reboot_due' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  vars_files: *variables
  tasks:
    - name: Verify every service on this host
      ansible.builtin.include_tasks: parts/reboot/tasks/verify.yml
    - name: Order the hosts so that cluster leaders reboot last
      ansible.builtin.group_by:
        key: "rolling_reboot_{{ 'leader' if __reboot_leads else 'first' }}"
      changed_when: false # a group in memory
    - name: Print the reboot order
      ansible.builtin.debug:
        msg: "{{ (groups['rolling_reboot_first'] | default([]) + groups['rolling_reboot_leader'] | default([])) | join(', ') }}"
      run_once: true # noqa: run-once[task] only says something

- name: Patch and reboot one host at a time
  hosts: "{{ 'rolling_reboot_first:rolling_reboot_leader' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  serial: 1
  any_errors_fatal: true
  vars_files: *variables
  tasks:
    - name: Patch and reboot this host
      ansible.builtin.include_tasks: parts/reboot/tasks/reboot_turn.yml
      when: not ansible_check_mode

- name: Rebalance the services and report the result
  ansible.builtin.import_playbook: parts/reboot/outcome.yml

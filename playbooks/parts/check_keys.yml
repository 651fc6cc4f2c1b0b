---
# Stops the run if the hosts belong to another platform, the controller lacks their keys, another run has the lock, or the inventory is outdated.
# Import it before a playbook's first change. Only a run's first import has an effect.
#   __guard_recovery    true for a disaster recovery, which neither a lock nor an older inventory stops
#   __guard_defer       true if that recovery may still be rejected. It imports take_lock.yml before its first change
#   __guard_only_reads  true if this run will change nothing
#   __guard_record      false if this run deploys no settings of the inventory
#   __skip_down_hosts   true for routine work, which goes on without the hosts that are down
- name: Find the hosts that are down
  ansible.builtin.import_playbook: find_down_hosts.yml

- name: Check the controller's keys
  # No host matches once the check has passed. hostvars is undefined before a run's first play.
  hosts: "{{ [] if (hostvars | default({})).values() | selectattr('__pki_keys.unused', 'defined') | list else 'all' }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    # Later plays add groups that depend on the run, so a file with group_names would change from run to run.
    - name: Note each host's groups of the inventory
      ansible.builtin.set_fact:
        __inventory_groups: "{{ __inventory_groups | default(group_names) }}"

    - name: Skip the check if the inventory has no state directory
      ansible.builtin.meta: end_host
      when: platform_state_directory is undefined and pki_state_directory is undefined

    - name: Compare the controller's keys with the deployed keys
      ansible.builtin.include_role:
        name: sutazai.platform.pki
        tasks_from: check_keys
      vars: {__pki_only_check: true}

    - name: Lock the platform and check the inventory's revision
      ansible.builtin.include_tasks: tasks/guard.yml

---
# Scales PostgreSQL. New hosts in the group postgresql join. Hosts in postgresql_removed leave, even if they are down.
# The playbook is idempotent: if it is interrupted, run it again.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
- name: Check the hosts' Debian releases
  ansible.builtin.import_playbook: parts/check_releases.yml
  tags: [always]

- name: Allow the new members in every firewall
  ansible.builtin.import_playbook: firewall.yml
  when: __firewall_updated is not defined

- name: Add the new PostgreSQL members
  ansible.builtin.import_playbook: database.yml
  vars: {__database_backups_later: true}

- name: Prepare the removal of PostgreSQL members
  hosts: postgresql
  become: true
  gather_subset: [min, network, hardware, virtual]
  tasks:
    - name: Move PostgreSQL leadership away from the hosts in postgresql_removed
      ansible.builtin.include_role:
        name: sutazai.platform.patroni
        tasks_from: scale_in
      when: groups['postgresql_removed'] | default([]) | length > 0

# A host that is gone for good can't be reached, which is no failure here: the cluster has gone on without it.
- name: Stop PostgreSQL on the removed hosts, one at a time
  hosts: "{{ 'postgresql_removed' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  serial: 1
  any_errors_fatal: false
  ignore_unreachable: true
  tasks:
    - name: Connect to the host and gather facts
      ansible.builtin.setup:
        gather_subset: [min, network, hardware, virtual]
      register: __scale_setup
    - name: Stop and disable PgBouncer
      ansible.builtin.include_role:
        name: sutazai.platform.pgbouncer
        tasks_from: retire
      when: __scale_setup.ansible_facts is defined
    - name: Stop and disable Patroni
      ansible.builtin.include_role:
        name: sutazai.platform.patroni
        tasks_from: retire
      when: __scale_setup.ansible_facts is defined
    - name: Stop the applications' backups on a host that has no other data of theirs
      ansible.builtin.include_role:
        name: sutazai.platform.application_backups
        tasks_from: leave
      when:
        - __scale_setup.ansible_facts is defined
        - group_names | intersect(['backup', 'application_redis']) | length == 0
        - group_names | select('match', '(swarm_managers|agents)(_removed)?$') | list | length == 0 # scale_agents.yml handles these

- name: Delete the records of the removed members and verify PostgreSQL
  hosts: postgresql
  become: true
  gather_facts: false
  tasks:
    - name: Remove the members in postgresql_removed from the cluster state
      ansible.builtin.include_role:
        name: sutazai.platform.patroni
        tasks_from: forget
      when: groups['postgresql_removed'] | default([]) | length > 0

# Last, because pgBackRest is configured only for the members that stay: until now one that leaves could be the leader, and had to archive.
- name: Set up backups for the new members
  ansible.builtin.import_playbook: parts/database_backups.yml

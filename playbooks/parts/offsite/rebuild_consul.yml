---
# Installs and restores Consul before the other services, because its snapshot replaces all tokens. Imported by rebuild.yml.
- name: Deploy Consul
  ansible.builtin.import_playbook: ../../discovery.yml
- name: Download Consul's snapshot
  ansible.builtin.import_playbook: fetch.yml
  vars:
    __fetch_stores: "{{ [] if __rebuild_consul_marker in __rebuild_host.found_paths else ['consul'] }}"
- name: Restore Consul
  ansible.builtin.import_playbook: restore.yml
  vars: {__store: consul}

- name: Remove the lost hosts from Consul
  hosts: "{{ 'offsite_fetched_consul' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Remove the lost hosts' nodes and locks
      ansible.builtin.include_role:
        name: sutazai.platform.offsite
        tasks_from: forget_hosts
      vars:
        __member: "{{ hostvars[groups['postgresql'] | default([]) | first | default(inventory_hostname)] }}"
        offsite_postgresql_stanza: "{{ __member.patroni_scope | default(__member.platform_postgresql_scope) | default('postgresql') }}"
      when: inventory_hostname == ansible_play_hosts | first
    - name: Record that Consul is restored
      sutazai.platform.files:
        files: [{path: "{{ __rebuild_consul_marker }}", content: "An interrupted rebuild does not restore Consul again."}]

- name: Reissue the agents' tokens
  ansible.builtin.import_playbook: ../../discovery.yml

---
# Checks the inventory and the hosts, and changes nothing. With --tags inventory it needs no SSH access, so it can run in CI.

# Not only on localhost, so that --limit doesn't skip it. The first host lends its name; nothing connects to it.
- name: Check the inventory
  hosts: "{{ lookup('sutazai.platform.within_limits', 'localhost:all') }}"
  gather_facts: false
  become: false
  tags: [always, preflight, inventory]
  vars:
    ansible_connection: local
    ansible_host: localhost
  tasks:
    - name: Check the whole inventory
      sutazai.platform.preflight_inventory:
        print_problems: true
        restoring: "{{ __preflight_restoring | default(false) }}"
      run_once: true
      register: __preflight_inventory

- name: Find the hosts that site skips
  ansible.builtin.import_playbook: parts/find_down_hosts.yml

- name: Check the hosts
  hosts: "{{ __preflight_hosts | default('all') | sutazai.platform.existing_groups(groups) }}" # scale.yml checks only the new ones
  gather_facts: false
  become: true
  any_errors_fatal: false # an unreachable host would end the play before it is reported with the others
  tags: [preflight, hosts]
  tasks:
    - name: Collect the host's state and check its downloads
      sutazai.platform.preflight_host:
        ports: "{{ __preflight_plan.ports | map(attribute='port') | list }}"
        directories: "{{ (__preflight_plan.retention | default({})).values() | map(attribute='directory') | list }}"
        roles: "{{ __preflight_plan.download_roles | default([]) }}"
        model_servers: "{{ __preflight_plan.model_servers | default(omit) }}"
        virtual_address: "{{ __preflight_plan.look.virtual_address | default(omit) }}"
        certificates: "{{ __preflight_plan.look.certificates | default(omit) }}"
        consul: "{{ __preflight_plan.look.consul | default(omit) }}"
        rabbitmq: "{{ __preflight_plan.look.rabbitmq | default(omit) }}"
        redis: "{{ __preflight_plan.look.redis | default(omit) }}"
        postgresql: "{{ __preflight_plan.look.postgresql | default(omit) }}"
      vars:
        __preflight_plan: "{{ __preflight_inventory.plan[inventory_hostname] | default({'ports': [], 'look': {}}) }}"
      register: __preflight_host
      # What can't be reached is a finding, as is what can't be examined; the next task reports it together with the others.
      ignore_unreachable: true
    - name: Report the problems of all hosts
      sutazai.platform.preflight_verdict:
        inventory: "{{ __preflight_inventory }}"
        results: __preflight_host
        print_problems: true
      run_once: true

- name: Check the network between the hosts
  ansible.builtin.import_playbook: parts/check_network.yml
  tags: [preflight, hosts]

- name: Check the hosts' Debian releases
  ansible.builtin.import_playbook: parts/check_releases.yml
  tags: [preflight, hosts]

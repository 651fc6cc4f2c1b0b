---
# Takes a running host out of service so that it can be switched off. Leaders transfer leadership, requests and tasks finish, containers move to other
# hosts, and then the services stop. They start again at the next boot or with site.yml. To install a new machine in its place, use replace_host.yml.
#   -e drain_host=redis-3  required: the host's inventory name
- name: Validate the drain options
  hosts: "{{ lookup('sutazai.platform.within_limits', 'localhost') }}"
  connection: local
  gather_facts: false
  become: false
  tasks:
    - name: Validate drain_host
      ansible.builtin.assert:
        that: drain_host is defined and drain_host in groups['all']
        quiet: true
        fail_msg: >-
          {{ "drain_host is '" ~ drain_host ~ "', which is not in the inventory" if drain_host is defined else 'drain_host is not set' }}.
          Pass an inventory host name with -e drain_host=HOST. Nothing was stopped.

- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__guard_record: false}

# The host still runs, so a cluster that is healthy without it has no other member missing.
- name: Verify that the clusters are healthy without the host
  ansible.builtin.import_playbook: parts/drain/others.yml
  vars:
    replace_host: "{{ drain_host }}"
    __needed_workers: "{{ groups['agents'] | default([]) }}" # they take over the containers

- name: Verify that other hosts can take over the host's requests
  ansible.builtin.import_playbook: parts/drain/peers.yml
  vars:
    __draining: ["{{ drain_host | default('') }}"]

- name: Take the host out of service
  hosts: "{{ drain_host | default('localhost') }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  vars_files: [parts/drain/vars/components.yml]
  tasks:
    - name: Drain and stop each component
      ansible.builtin.include_tasks: parts/drain/tasks/drain.yml
    - name: Print the next steps
      ansible.builtin.debug:
        msg: >-
          {{ inventory_hostname }} can be switched off. Its services start again at the next boot, or when you run sutazai.platform.site.
          To install a new machine in its place, run sutazai.platform.replace_host -e replace_host={{ inventory_hostname }}.

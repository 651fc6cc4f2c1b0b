---
# Checks hosts that are new in the inventory, and gives them what they need before they join a cluster: names, certificates and a Consul agent.
- name: Find the hosts that are new in the inventory
  hosts: all
  become: true
  gather_facts: false
  vars:
    # The marker is removed last, so an interrupted run still treats the host as new.
    __marker: &marker /var/lib/sutazai-joining
    __leaving: "{{ group_names | select('search', '_removed$') | list | length > 0 }}"
  tasks:
    - name: Test the connection to a leaving host, which may be down
      ansible.builtin.ping:
      register: __scale_probe
      ignore_unreachable: true
      any_errors_fatal: false
      when: __leaving
    - name: Check whether the host has a Consul agent or an unfinished setup
      ansible.builtin.find:
        paths: [/etc/systemd/system, "{{ __marker | dirname }}"]
        patterns: [consul.service, "{{ __marker | basename }}"]
      register: __scale_found
      when: __scale_probe is not unreachable
    - name: Separate the new hosts from the existing hosts
      ansible.builtin.group_by:
        key: "{{ 'scale_new' if __new else 'scale_existing' }}"
      changed_when: false # a group in memory
      when: __scale_found.files is defined
      vars:
        __new: >-
          {{ not __leaving and groups['consul_servers'] | default([]) | length > 0
             and __scale_found.files | map(attribute='path') | map('basename') | list != ['consul.service'] }}

- name: Check the inventory and the new hosts
  ansible.builtin.import_playbook: ../preflight.yml
  vars:
    __preflight_hosts: &new "{{ groups['scale_new'] | default([]) }}"
  when: groups['scale_new'] | default([]) | length > 0

# The existing hosts need the names of the new ones, and a host that joins a group needs that service's name in its certificate.
- name: Update name resolution and the certificate on every host
  hosts: "{{ groups['scale_new'] | default([]) + groups['scale_existing'] | default([]) }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  roles:
    - sutazai.platform.base
    - sutazai.platform.pki

- name: Allow the new hosts in every firewall
  ansible.builtin.import_playbook: ../firewall.yml

- name: Install the Consul agent on the new hosts
  hosts: *new
  become: true
  gather_facts: false
  pre_tasks:
    - name: Mark the host as new
      ansible.builtin.copy: {dest: *marker, content: "", mode: "0600"}
  roles:
    - sutazai.platform.consul
  post_tasks:
    - name: Remove the marker file that identifies the host as new
      ansible.builtin.file: {path: *marker, state: absent}

---
# Scales Fabio. New hosts in the group fabio get Fabio. Hosts in fabio_removed stop it one at a time, so that the gateways notice each removal.
# The playbook is idempotent: if it is interrupted, run it again.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml

- name: Allow the new members in every firewall
  ansible.builtin.import_playbook: firewall.yml
  when: __firewall_updated is not defined

- name: Deploy Fabio on the new hosts
  ansible.builtin.import_playbook: fabio.yml

# A host that is gone for good can't be reached, which is no failure here: gateways don't see it either.
- name: Stop Fabio on the removed hosts
  hosts: "{{ groups['fabio_removed'] | default([]) | reject('in', groups['fabio'] | default([])) | list }}"
  become: true
  gather_facts: false
  serial: 1
  any_errors_fatal: false
  ignore_unreachable: true
  tasks:
    - name: Test the connection to the host
      ansible.builtin.ping:
      register: __scale_ping
    - name: Stop and disable Fabio
      ansible.builtin.include_role:
        name: sutazai.platform.fabio
        tasks_from: retire
      when: __scale_ping.ping is defined

---
# Requires that verify_role is healthy on verify_hosts. Imported by the layers' playbooks and restart/*.yml.
- name: "Verify: {{ verify_what | default(verify_role | default('nothing')) }}"
  hosts: "{{ verify_hosts | default([]) | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false # plays before this one have them
  tasks:
    - name: Run the role's health check
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ verify_role }}"
        tasks_from: verify
        rolespec_validate: false # an earlier play has validated the role's variables

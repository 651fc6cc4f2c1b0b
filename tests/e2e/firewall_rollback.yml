---
# Locks the controller out of one host twice. The controller undoes the first change, and the host's timer undoes the second.
- name: Test the firewall's rollback
  hosts: all[0]
  become: true
  gather_facts: false
  vars:
    firewall_rollback_seconds: 10
    __lockout: [192.0.2.1]
  tasks:
    - name: Apply rules that block the controller
      block:
        - name: Apply the role with wrong SSH sources
          ansible.builtin.include_role:
            name: sutazai.platform.firewall
          vars:
            firewall_ssh_sources: "{{ __lockout }}"
            firewall_trusted_sources: []
      rescue:
        - name: Record the error
          ansible.builtin.set_fact:
            __error: "{{ ansible_failed_result.msg }}"
    - name: Verify that the role reported the lockout
      ansible.builtin.assert:
        that: __error | default('') is search('A new SSH connection failed.*were restored')
    - name: Verify that the previous rules are loaded and saved
      ansible.builtin.include_role: &verify
        name: sutazai.platform.firewall
        tasks_from: verify

    - name: Load the wrong rules, as a controller that then crashes
      sutazai.platform.firewall:
        policy: "{{ lookup('sutazai.platform.firewall_policy') }}"
        rollback_seconds: 10
        step: try
      vars:
        firewall_ssh_sources: "{{ __lockout }}"
        firewall_trusted_sources: []
    - name: Close the SSH connection
      ansible.builtin.meta: reset_connection
    - name: Wait until the timer has restored SSH access
      ansible.builtin.wait_for_connection:
        timeout: 120
    - name: Verify that the timer restored the previous rules
      ansible.builtin.include_role: *verify

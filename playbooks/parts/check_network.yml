---
# Sends a packet to each port that one host uses on another. Playbooks that import preflight.yml set __preflight_hosts, and test only the paths
# to and from new hosts, so that a broken link does not stop a repair.
- name: Test the network between the hosts
  hosts: "{{ 'all' | sutazai.platform.existing_groups(groups) }}"
  gather_facts: false
  become: true
  any_errors_fatal: false # an unreachable host would end the run. The last task fails all hosts
  vars:
    __hosts: "{{ ansible_play_hosts | map('extract', hostvars) | selectattr('platform_address', 'defined') | map(attribute='inventory_hostname') | list }}"
    __new: >-
      {{ __hosts if __preflight_hosts is undefined
         else __hosts | map('extract', hostvars) | selectattr('__preflight_host.state.apt_configured', 'defined')
              | rejectattr('__preflight_host.state.apt_configured') | map(attribute='inventory_hostname') | list }}
  tasks:
    - name: Skip the network test if there is no path to test
      ansible.builtin.meta: end_play
      when: __new | length == 0 or __hosts | length < 2 or not preflight_network_test | default(true) | bool

    - name: Start to record the test packets
      sutazai.platform.preflight_network:
        address: "{{ platform_address }}"
        expect: "{{ lookup('sutazai.platform.firewall_policy', 'needed', __hosts if inventory_hostname in __new else __new) }}"
      register: __preflight_recorder
      ignore_unreachable: true
      when: platform_address is defined

    - name: Send the test packets
      sutazai.platform.preflight_network:
        address: "{{ platform_address }}"
        send: >-
          {{ dict(__hosts | map('extract', hostvars, 'platform_address')
                  | zip(__hosts | map('extract', hostvars, ['__preflight_recorder', 'expected', platform_address]) | map('default', []))) }}
      when: __preflight_recorder.recorder is defined

    - name: Collect the recorded packets
      sutazai.platform.preflight_network:
        address: "{{ platform_address }}"
        recorder: "{{ __preflight_recorder.recorder }}"
      register: __preflight_packets
      when: __preflight_recorder.recorder is defined

    - name: Report the blocked ports and protocols
      sutazai.platform.preflight_verdict:
        inventory: "{{ __preflight_inventory }}"
        results: __preflight_packets
        network: true
        print_problems: true
      run_once: true

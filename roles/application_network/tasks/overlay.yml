---
# Swarm reports running services even if the network drops their packets. Only a Swarm without applications is tested, because the
# removal of an encrypted overlay can remove the IPsec keys of others (moby commit 057e35dd65).
- name: Choose the manager that also removes a failed overlay test
  ansible.builtin.set_fact:
    __application_network_tester: "{{ __application_network_manager }}"

- name: Test an overlay network between all nodes
  module_defaults:
    sutazai.platform.application_overlay_test:
      manager: "{{ inventory_hostname == __application_network_tester }}"
      encrypted: "{{ application_network_encrypted }}"
      mtu: "{{ __application_network_mtu }}"
      wait_seconds: "{{ application_network_test_seconds }}"
  block:
    - name: Add the image of the overlay test
      sutazai.platform.application_overlay_test: {step: prepare}

    - name: Start a test container on each node
      sutazai.platform.application_overlay_test:
        step: start
        nodes: "{{ dict(ansible_play_hosts | map('extract', hostvars, 'platform_address') | zip(ansible_play_hosts)) }}"
      register: __application_network_test
      when: __application_network_is_manager

    - name: Send a full-size packet to each node's test container
      sutazai.platform.application_overlay_test:
        step: send
        containers: "{{ __containers }}"
      when: inventory_hostname in __containers
      vars:
        __containers: "{{ hostvars[__application_network_tester].__application_network_test.containers }}"
  always:
    - name: Remove the overlay test
      sutazai.platform.application_overlay_test: {step: remove}

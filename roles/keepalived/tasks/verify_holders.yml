---
- name: Wait until the virtual IP address accepts connections
  ansible.builtin.wait_for:
    host: "{{ keepalived_virtual_address }}"
    port: "{{ keepalived_port }}"
    timeout: "{{ keepalived_wait_seconds }}"

- name: Check each load balancer for the virtual IP address
  ansible.builtin.command:
    argv: [ip, -brief, address, show, to, "{{ keepalived_virtual_address }}"]
  loop: "{{ keepalived_members | reject('in', groups['platform_down'] | default([])) | list }}"
  delegate_to: "{{ item }}"
  register: __keepalived_everywhere
  run_once: true
  changed_when: false # it looks

# During an election, two hosts or none may hold the address.
- name: Repeat the check of the virtual IP address until the deadline
  when: __keepalived_everywhere.results | map(attribute='stdout') | select | length != 1 and now().timestamp() < __keepalived_deadline
  block:
    - name: Wait for the VRRP election
      ansible.builtin.wait_for:
        timeout: 2

    - name: Find the hosts that hold the virtual IP address again
      ansible.builtin.include_tasks: verify_holders.yml

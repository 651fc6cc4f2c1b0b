---
# An earlier run on a new host could not read the MTU.
- name: Compare the networks with the inventory
  ansible.builtin.include_tasks:
    file: preflight.yml
    apply: &tagged {tags: [application_network, application_network_configure]}
  when: not __application_network_is_current

- name: Test the overlay networks before the first application
  ansible.builtin.include_tasks:
    file: overlay.yml
    apply: *tagged
  when:
    - not ansible_check_mode and ansible_play_hosts | length > 1 and application_network_test_seconds | int > 0
    - __application_network_nodes | selectattr('first_application') | list | length > 0

- name: Load the isolation rules and create the networks
  sutazai.platform.application_network:
    policy: "{{ __application_network_policy }}"
    manager: "{{ __application_network_is_manager }}"
    encrypted: "{{ application_network_encrypted }}"
    mtu: "{{ __application_network_mtu }}"
  register: __application_network_applied # also if skipped, so that a result of preflight.yml is used only once
  when: __application_network_found.differences | length > 0

- name: Install or remove the script that removes stale bridges before Docker starts
  sutazai.platform.files:
    files:
      - {path: /usr/local/lib/sutazai, state: directory, mode: "0755"}
      - path: /usr/local/lib/sutazai/forget-bridges
        state: &state "{{ 'file' if __application_network_policy.applications | selectattr('state', 'eq', 'present') | list else 'absent' }}"
        content: "{{ lookup('ansible.builtin.file', 'forget_bridges.py', rstrip=false) }}"
      - {path: /etc/systemd/system/docker.service.d, state: directory, mode: "0755"}
      - path: /etc/systemd/system/docker.service.d/sutazai-applications.conf
        state: *state
        content: |
          # Managed by the Ansible role sutazai.platform.application_network.
          [Service]
          ExecStartPre=-/usr/bin/python3 -I /usr/local/lib/sutazai/forget-bridges /etc/docker/daemon.json
  register: __application_network_script

- name: Reload systemd # noqa: no-handler - Docker must have the setting before the first container starts
  ansible.builtin.systemd_service:
    daemon_reload: true
  when: __application_network_script is changed

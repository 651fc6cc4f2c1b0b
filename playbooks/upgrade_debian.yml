---
# Upgrades all hosts from Debian 12 to 13 in place, with a downtime. See docs/operate/upgrades.md#upgrade-from-debian-12-to-13.
# Without upgrade_debian_confirm, the playbook only checks the platform. If it fails or is interrupted, run it again.
#   -e upgrade_debian_confirm=prod                    the value of platform_name
#   -e upgrade_debian_reboot_timeout_seconds=900      how long to wait for a host to boot
- name: Wait for an interrupted installation
  ansible.builtin.import_playbook: parts/debian/wait.yml
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__guard_only_reads: "{{ upgrade_debian_confirm is undefined }}"}
- name: Check that the platform can be upgraded
  ansible.builtin.import_playbook: parts/debian/check.yml
  vars: &connection {ansible_pipelining: true}
- name: Download Debian 13 and stop the platform
  ansible.builtin.import_playbook: parts/debian/stop.yml
  vars: *connection
- name: Install Debian 13 and convert the stores
  ansible.builtin.import_playbook: parts/debian/convert.yml
  vars: *connection

- name: Configure and start the platform
  ansible.builtin.import_playbook: site.yml
  when: not ansible_check_mode

- name: Finish the upgrade to Debian 13
  hosts: "{{ 'debian_platform' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  tasks:
    - name: Start the remaining enabled units
      ansible.builtin.command: # noqa: command-instead-of-module the module leaves an active target alone
        cmd: systemctl start multi-user.target timers.target sockets.target paths.target
      changed_when: false # site has started the platform's services

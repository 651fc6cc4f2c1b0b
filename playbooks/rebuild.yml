---
# Installs the platform on new hosts and restores all data from the bucket. Run restore_inventory.yml first. See docs/offsite-backups.md.
# The new hosts upload nothing before their data is restored. restore_from and restore_skip work as in restore_from_bucket.yml.
- name: Validate the options of the rebuild
  ansible.builtin.import_playbook: parts/offsite/validate.yml
  vars: &everything {restore_component: all, restore_replace_data: true}

- name: Check that the hosts are new, and restore the state directory
  hosts: all
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars: &markers
    __begun: /var/lib/sutazai-rebuild
    __rebuild_consul_marker: /var/lib/sutazai-rebuild/consul-restored
  tasks:
    - name: Check for an installed platform
      sutazai.platform.files:
        files: []
        look_for: ["{{ __begun }}", "{{ __rebuild_consul_marker }}", /etc/sutazai/pki/host.crt, /etc/consul.d/tokens.json]
      register: __rebuild_host
    - name: Fail if this host already runs a platform
      ansible.builtin.assert:
        that: __rebuild_host.found_paths | length == 0 or __begun in __rebuild_host.found_paths
        fail_msg: >-
          Nothing was changed, because {{ inventory_hostname }} already runs a platform. Use new hosts. To finish a rebuild that was interrupted after
          the installation, run the playbook restore_from_bucket with -e restore_component=all -e restore_replace_data=true.
        quiet: true
    - name: Restore the state directory on the controller
      ansible.builtin.include_role:
        name: sutazai.platform.offsite
        tasks_from: controller
        apply: {run_once: true}
      vars: {offsite_controller_command: fetch-state}
    - name: Mark this host as part of a rebuild
      sutazai.platform.files:
        files: [{path: "{{ __begun }}", state: directory, mode: "0700"}]

# Consul is restored before the other services are installed, because its snapshot replaces all tokens.
- name: Check the inventory and the hosts
  ansible.builtin.import_playbook: preflight.yml
  vars: &connection {ansible_pipelining: true}
- name: Prepare every host
  ansible.builtin.import_playbook: base.yml
  vars: *connection
- name: Configure the firewall
  ansible.builtin.import_playbook: firewall.yml
  vars: *connection
- name: Deploy Consul
  ansible.builtin.import_playbook: discovery.yml
  vars: *connection
- name: Download Consul's snapshot
  ansible.builtin.import_playbook: parts/offsite/fetch.yml
  vars:
    <<: *markers
    __fetch_stores: "{{ [] if __rebuild_consul_marker in __rebuild_host.found_paths else ['consul'] }}"
- name: Restore Consul
  ansible.builtin.import_playbook: parts/offsite/restore.yml
  vars: {__store: consul}

- name: Remove the lost hosts from Consul
  hosts: "{{ 'offsite_fetched_consul' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars: *markers
  tasks:
    - name: Remove the lost hosts' nodes and locks
      ansible.builtin.include_role:
        name: sutazai.platform.offsite
        tasks_from: forget_hosts
      vars:
        __member: "{{ hostvars[groups['postgresql'] | default([]) | first | default(inventory_hostname)] }}"
        offsite_postgresql_stanza: "{{ __member.patroni_scope | default(__member.platform_postgresql_scope) | default('postgresql') }}"
      when: inventory_hostname == ansible_play_hosts | first
    - name: Record that Consul is restored
      sutazai.platform.files:
        files: [{path: "{{ __rebuild_consul_marker }}", content: "An interrupted rebuild does not restore Consul again."}]

- name: Reissue the agents' tokens, which preflight needs
  ansible.builtin.import_playbook: discovery.yml
  vars: *connection
- name: Install the platform
  ansible.builtin.import_playbook: site.yml
  vars: {__offsite_later: true, platform_smoke_test: false}

- name: Record that the platform is installed
  hosts: all
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars: *markers
  tasks:
    - name: Remove the rebuild's marker
      ansible.builtin.file:
        path: "{{ __begun }}"
        state: absent

- name: Restore the other stores
  ansible.builtin.import_playbook: restore_from_bucket.yml
  vars: *everything

- name: Run the smoke test
  ansible.builtin.import_playbook: smoke_test.yml
  vars:
    __smoke_test_wanted: "{{ platform_smoke_test | default(false) | bool }}"

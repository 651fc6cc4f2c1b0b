---
# Installs the platform on new hosts and restores all data from the bucket. Run restore_inventory.yml first. See docs/operate/backups.md#set-up-a-bucket.
# The new hosts upload nothing before their data is restored. The options of restore_from_bucket.yml apply.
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
          Nothing was changed, because {{ inventory_hostname }} already runs a platform. Use new hosts. To finish a rebuild that has not printed
          "The data is restored", run the playbook restore_from_bucket with -e restore_component=all -e restore_replace_data=true. Then run site.
        quiet: true
    - name: Restore the state directory on the controller
      ansible.builtin.include_role:
        name: sutazai.platform.offsite
        tasks_from: controller
        apply: {run_once: true}
      vars: {offsite_controller_command: fetch-state}
    - name: Read the versions of the backups, which preflight compares with the hosts
      ansible.builtin.include_role:
        name: sutazai.platform.offsite
        tasks_from: versions
        apply: {run_once: true}
      vars: {offsite_fetch_until: "{{ restore_from | default('') }}", offsite_fetch_skip: "{{ restore_skip | default('') }}"}

- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars:
    __guard_recovery: true
    __guard_inherited: "{{ (__offsite_controller.stdout | default('{}', true) | from_json).controller.state | default({}) }}"

- name: Check the inventory and the hosts
  ansible.builtin.import_playbook: preflight.yml
  vars: {ansible_pipelining: true, __preflight_restoring: true}

- name: Record that the rebuild has started
  hosts: all
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars: *markers
  tasks:
    - name: Mark this host as part of a rebuild
      sutazai.platform.files:
        files: [{path: "{{ __begun }}", state: directory, mode: "0700"}]

# Only the stores are installed before the restore. So no client sees an empty store, and the restore needs no image.
- name: Prepare every host
  ansible.builtin.import_playbook: base.yml
  vars: &connection {ansible_pipelining: true}
- name: Configure the firewall
  ansible.builtin.import_playbook: firewall.yml
  vars: *connection
- name: Deploy and restore Consul
  ansible.builtin.import_playbook: parts/offsite/rebuild_consul.yml
  vars: {<<: [*connection, *markers]}
- name: Deploy RabbitMQ
  ansible.builtin.import_playbook: messaging.yml
  vars: *connection
- name: Deploy Redis
  ansible.builtin.import_playbook: cache.yml
  vars: *connection
- name: Deploy PostgreSQL
  ansible.builtin.import_playbook: database.yml
  vars: *connection
- name: Deploy Chroma, Qdrant and Neo4j
  ansible.builtin.import_playbook: memory.yml
  vars: *connection

- name: Record that the stores are installed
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
  vars: {<<: *everything, __offsite_before_site: true}
- name: List the data that was not restored
  ansible.builtin.import_playbook: parts/offsite/report.yml
  vars: {__heading: "The data is restored, except for applications' Redis and volumes, which follow. If a later step fails, fix the cause and run site."}

# site.yml restores the applications on these hosts, before it starts their services.
- name: Find the hosts of the applications' restore
  ansible.builtin.import_playbook: parts/backup/application_hosts.yml
  vars:
    __applications_group: applications_to_fetch
    __applications_wanted: "{{ 'applications' not in (restore_skip | default('')).split(',') }}"
- name: Install the rest of the platform and start the applications
  ansible.builtin.import_playbook: site.yml
  vars: *everything
- name: Repeat the list at the end of the output
  ansible.builtin.import_playbook: parts/offsite/report.yml
  vars: {__heading: The platform is rebuilt.}

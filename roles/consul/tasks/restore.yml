---
# On the servers. The whole state is exchanged for the snapshot's, tokens included: sutazai.platform.restore gives agents theirs again.
- name: List the Consul snapshots on this server
  sutazai.platform.backup_files_info:
    component: consul
    suffix: snap
    directory: "{{ __consul_backup_directory }}"
    host: "{{ inventory_hostname }}"
  register: __consul_backups
  when: not __consul_restore_upload

- name: Select the Consul snapshot to restore
  ansible.builtin.set_fact:
    __consul_restore: >-
      {{ {'host': inventory_hostname, 'path': '/run/consul-restore.snap', 'name': consul_restore_from | basename}
         if __consul_restore_upload else __consul_found | sutazai.platform.backup_choice(consul_restore_from) }}
  run_once: true
  vars:
    __consul_found: >-
      {{ consul_servers | intersect(ansible_play_hosts) | map('extract', hostvars, ['__consul_backups', 'backups']) | flatten }}

# A member that is down would end the run while the other members are disconnected.
- name: Test the connection to the PostgreSQL members
  ansible.builtin.ping:
  delegate_to: "{{ item }}"
  loop: "{{ __consul_patroni_hosts if consul_restore_replace_data | bool else [] }}"
  register: __consul_patroni_probes
  ignore_unreachable: true
  any_errors_fatal: false

- name: Fail if a PostgreSQL member runs although Ansible cannot reach it
  ansible.builtin.wait_for:
    host: "{{ hostvars[item].platform_address }}"
    port: 8301
    state: stopped
    timeout: 10
    msg: "{{ item }} is running, but SSH fails, so its Patroni cannot be disconnected. Repair SSH, or power the host off. Nothing was restored."
  loop: "{{ __consul_patroni_probes.results | default([]) | rejectattr('ping', 'defined') | map(attribute='item') }}"
  run_once: true

- name: Restore the Consul snapshot
  block:
    - name: Copy the Consul snapshot from the controller
      ansible.builtin.copy:
        src: "{{ consul_restore_from }}"
        dest: "{{ __consul_restore.path }}"
        mode: "0600"
      check_mode: false
      changed_when: false # it is removed at the end
      run_once: true
      when: __consul_restore_upload

    # Patroni must not see the snapshot's leader, because that member may lack the latest commits.
    - name: Disconnect Patroni from Consul
      ansible.builtin.command: &proxy
        cmd: "systemctl {{ __verb }} sutazai-guard-patroni-consul" # noqa: command-instead-of-module only if the proxy exists
        removes: /etc/sutazai/guard/patroni-consul.cfg
      vars: {__verb: stop}
      delegate_to: "{{ item }}"
      loop: "{{ __consul_patroni_probes.results | default([]) | selectattr('ping', 'defined') | map(attribute='item') }}"
      run_once: true
      changed_when: false # the proxy starts again below

    - name: Restore the snapshot into the Consul cluster
      sutazai.platform.consul_snapshot_restore:
        url: "{{ __consul_url }}"
        token: "{{ consul_management_token }}"
        path: "{{ __consul_restore.path }}"
        replace_data: "{{ consul_restore_replace_data }}"
        accept_other_token: "{{ consul_restore_accept_other_token }}"
        keep_prefixes: "{{ __consul_patroni_prefixes }}"
        kept_file: &kept /run/consul-restore-kept.json
        wait_seconds: "{{ consul_wait_seconds }}"
        timeout_seconds: 300
      delegate_to: "{{ __consul_restore.host }}"
      run_once: true
  always:
    - name: Find the saved keys that the restore has not written back
      ansible.builtin.stat:
        path: *kept
      delegate_to: "{{ __consul_restore.host }}"
      run_once: true
      register: __consul_unfinished

    - name: Print that Patroni stays disconnected
      sutazai.platform.display_text:
        lines: ["WARNING: Patroni stays disconnected from Consul until this restore passes. Run it again with the same snapshot, before any other playbook."]
      run_once: true
      when: __consul_unfinished.stat.exists

    - name: Connect Patroni to Consul again
      ansible.builtin.command: *proxy
      vars: {__verb: start}
      delegate_to: "{{ item }}"
      loop: "{{ __consul_patroni_probes.results | default([]) | selectattr('ping', 'defined') | map(attribute='item') }}"
      run_once: true
      changed_when: false # it ran before the restore too
      when: not __consul_unfinished.stat.exists

    - name: Remove the temporary copy of the snapshot
      sutazai.platform.files:
        files:
          - {path: "{{ __consul_restore.path }}", state: absent}
      check_mode: false
      changed_when: false # what the copy above has made
      run_once: true
      when: __consul_restore_upload

# The restored state knows only the tokens of its time.
- name: Recreate the Consul servers' tokens
  ansible.builtin.include_tasks: cluster.yml

- name: Wait until the Consul servers are healthy
  ansible.builtin.include_tasks: verify.yml

---
# Keys are copied into the running cluster, from a second server that has loaded the backup. So there is no append-only file that could
# overrule a snapshot, and no node is stopped.
- name: Fail unless the restore runs on all Redis nodes
  ansible.builtin.assert:
    that: redis_members | difference(ansible_play_hosts) | length == 0
    quiet: true
    fail_msg: >-
      Nothing was restored, because this run lacks {{ redis_members | difference(ansible_play_hosts) | join(', ') }}. A restore deletes the keys
      of all nodes. Remove --limit, or replace a lost node first.

- name: Select the Redis backups to restore
  ansible.builtin.include_tasks: restore_choose.yml

- name: Check Redis' hash slots, memory limits and existing keys
  sutazai.platform.redis_restore: &cluster
    nodes: "{{ __redis_nodes }}"
    username: "{{ redis_admin_user }}"
    password: "{{ redis_admin_password }}"
    ca_file: "{{ redis_tls_ca_file }}"
    cert_file: "{{ redis_tls_cert_file }}"
    key_file: "{{ redis_tls_key_file }}"
    replace_data: "{{ redis_restore_replace_data }}"
    backups: "{{ [] if redis_accept_low_maxmemory | bool else __redis_restore_plan }}"
  check_mode: true
  run_once: true
  changed_when: false # it only looks

- name: Restore the Redis backups
  any_errors_fatal: true
  block:
    - name: Upload the backups from the controller
      when: __redis_restore_upload and not ansible_check_mode
      block:
        - name: Create the staging directory for the backups
          ansible.builtin.file:
            path: "{{ __redis_restore_staging }}"
            state: directory
            owner: "{{ __redis_user }}"
            group: "{{ __redis_group }}"
            mode: "0700"
        - name: Copy each backup to the node that loads it
          ansible.builtin.copy:
            src: "{{ item.source }}"
            dest: "{{ item.path }}"
            owner: "{{ __redis_user }}"
            group: "{{ __redis_group }}"
            mode: "0600"
          loop: "{{ __redis_restore_mine }}"
          loop_control:
            label: "{{ item.host }}/{{ item.name }}"

    - name: Check that each node can load its backups
      sutazai.platform.redis_restore: &load
        nodes: "{{ __redis_nodes }}"
        username: "{{ redis_admin_user }}"
        password: "{{ redis_admin_password }}"
        ca_file: "{{ redis_tls_ca_file }}"
        cert_file: "{{ redis_tls_cert_file }}"
        key_file: "{{ redis_tls_key_file }}"
        path: "{{ item.path }}"
        slots: "{{ item.slots }}"
        memory_bytes: "{{ item.memory_bytes }}"
        user: "{{ __redis_user }}"
      loop: "{{ __redis_restore_mine }}"
      loop_control: &each
        label: "{{ item.host }}/{{ item.name }}: {{ item.key_count }} keys"
      check_mode: true
      changed_when: false # it only looks
      when: not (__redis_restore_upload and ansible_check_mode)

    - name: Replace the Redis keys
      when: not __redis_restore_check_only | default(false)
      block:
        # Half of the data is no backup. After an interruption they stay stopped, so that the newest remain whole ones.
        - name: Pause scheduled backups during the restore
          sutazai.platform.clustered_service:
            name: "{{ item }}"
            state: stopped
          loop: [redis-backup.timer, redis-backup.service]

        # From here on until the end keys are missing. An interrupted restore begins again.
        - name: Delete all existing Redis keys
          sutazai.platform.redis_restore: *cluster
          run_once: true

        - name: Load the backups, one node at a time
          sutazai.platform.redis_restore: *load
          loop: "{{ __redis_restore_mine }}"
          loop_control: *each
          throttle: 1
          when: not (__redis_restore_upload and ansible_check_mode)
  always:
    - name: Remove the uploaded backups
      sutazai.platform.files:
        files:
          - {path: "{{ __redis_restore_staging }}", state: absent}
      when: __redis_restore_upload

- name: Resume scheduled backups
  sutazai.platform.clustered_service:
    name: redis-backup.timer
  when: not __redis_restore_check_only | default(false)

- name: Wait until the cluster is healthy
  ansible.builtin.include_tasks: verify.yml
  when: not __redis_restore_check_only | default(false)

---
# Definitions only: users, virtual hosts, permissions, policies, exchanges, queues, bindings. Messages are in no backup.
- name: List the RabbitMQ backups on this node
  sutazai.platform.backup_files_info:
    component: rabbitmq
    suffix: json
    directory: "{{ __rabbitmq_backup_directory }}"
    host: "{{ inventory_hostname }}"
  register: __rabbitmq_backups
  when: not __rabbitmq_restore_upload

- name: Select the RabbitMQ backup to restore
  ansible.builtin.set_fact:
    __rabbitmq_restore: >-
      {{ {'host': inventory_hostname, 'path': '/run/rabbitmq-restore.json', 'name': rabbitmq_restore_from | basename}
         if __rabbitmq_restore_upload else __rabbitmq_found | sutazai.platform.backup_choice(rabbitmq_restore_from) }}
  run_once: true
  vars:
    __rabbitmq_found: >-
      {{ rabbitmq_members | intersect(ansible_play_hosts) | map('extract', hostvars, ['__rabbitmq_backups', 'backups']) | flatten }}

- name: Restore the RabbitMQ backup
  block:
    - name: Upload the backup from the controller
      ansible.builtin.copy:
        src: "{{ rabbitmq_restore_from }}"
        dest: "{{ __rabbitmq_restore.path }}"
        owner: rabbitmq
        group: rabbitmq
        mode: "0600"
      check_mode: false
      changed_when: false # it is removed at the end
      run_once: true
      when: __rabbitmq_restore_upload

    # A quorum queue gets its members from the nodes that run when it is declared.
    - name: Check that the RabbitMQ cluster is healthy before the import
      sutazai.platform.rabbitmq_cluster_info:
        nodes: "{{ __rabbitmq_nodes }}"
        leaving_nodes: "{{ __rabbitmq_removed_nodes }}"
        node: "{{ __rabbitmq_node }}"
        url: "{{ __rabbitmq_management_url }}"
        other_urls: "{{ __rabbitmq_management_urls }}"
        username: "{{ rabbitmq_admin_user }}"
        password: "{{ rabbitmq_admin_password }}"
        ca_file: "{{ rabbitmq_tls_ca_file }}"
        quorum_group_size: "{{ rabbitmq_quorum_group_size }}"
        wait_seconds: "{{ ansible_check_mode | ternary(0, rabbitmq_health_timeout_seconds) }}"
      register: __rabbitmq_before
      failed_when: not __rabbitmq_before.healthy

    - name: Import the definitions from the backup
      sutazai.platform.rabbitmq_definitions:
        path: "{{ __rabbitmq_restore.path }}"
        replace_data: "{{ rabbitmq_restore_replace_data }}"
      delegate_to: "{{ __rabbitmq_restore.host }}"
      run_once: true
      check_mode: "{{ ansible_check_mode or __rabbitmq_restore_check_only | default(false) }}"
      register: __rabbitmq_restored
  always:
    - name: Remove the uploaded backup
      sutazai.platform.files:
        files:
          - {path: "{{ __rabbitmq_restore.path }}", state: absent}
      check_mode: false
      changed_when: false # what the copy above has made
      run_once: true
      when: __rabbitmq_restore_upload

    # The backup may have been taken when it had another. Also after an import that isn't complete: without it nobody gets in.
    - name: Reset the administrator's password to the inventory value
      sutazai.platform.rabbitmq_objects:
        url: "{{ __rabbitmq_management_url }}"
        other_urls: "{{ __rabbitmq_management_urls }}"
        username: "{{ rabbitmq_admin_user }}"
        password: "{{ rabbitmq_admin_password }}"
        ca_file: "{{ rabbitmq_tls_ca_file }}"
        bootstrap: true
        users: "{{ [__rabbitmq_administrator] }}"
      run_once: true
      when: __rabbitmq_restored is defined and not __rabbitmq_restore_check_only | default(false)

- name: Verify the RabbitMQ cluster health and topology
  ansible.builtin.include_tasks: verify.yml
  when: not __rabbitmq_restore_check_only | default(false)

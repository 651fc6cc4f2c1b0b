---
- name: List the Neo4j backups on this host
  sutazai.platform.backup_files_info:
    component: neo4j
    suffix: tar
    directory: "{{ __neo4j_backup_directory }}"
    host: "{{ inventory_hostname }}"
  register: __neo4j_backups
  when: not __neo4j_restore_upload

- name: List the Neo4j backups on the controller
  sutazai.platform.backup_files_info:
    component: neo4j
    suffix: tar
    directory: "{{ neo4j_restore_from }}"
    by_host: true
  delegate_to: localhost
  become: false
  register: __neo4j_uploads
  when: __neo4j_restore_upload

- name: Select the backup to restore
  ansible.builtin.set_fact:
    __neo4j_restore: >-
      {{ (__neo4j_uploads if __neo4j_restore_upload else __neo4j_backups).backups
         | sutazai.platform.backup_choice('' if __neo4j_restore_upload else neo4j_restore_from) }}

- name: Verify that Neo4j is running
  ansible.builtin.include_tasks: verify.yml
  when: not neo4j_restore_replace_data | bool

- name: Count the nodes in the existing graph
  ansible.builtin.uri:
    url: "{{ __neo4j_url }}{{ __neo4j_query }}"
    method: POST
    url_username: neo4j
    url_password: "{{ neo4j_password }}"
    force_basic_auth: true
    body_format: json
    body: {statements: [{statement: MATCH (n) RETURN count(n)}]}
    ca_path: "{{ neo4j_tls_ca_file }}"
    use_proxy: false
  register: __neo4j_there
  check_mode: false
  no_log: true
  when: not neo4j_restore_replace_data | bool

- name: Fail if the restore would overwrite existing data
  ansible.builtin.assert:
    that: __neo4j_there.json.results[0].data[0].row[0] == 0
    quiet: true
    fail_msg: >-
      Nothing was restored, because Neo4j on {{ inventory_hostname }} contains {{ __neo4j_there.json.results[0].data[0].row[0] }} nodes. To replace
      them with {{ __neo4j_restore.name }}, add -e restore_replace_data=true.
  when: not neo4j_restore_replace_data | bool

- name: Restore the Neo4j backup
  ansible.builtin.include_tasks: load.yml

- name: Wait until Neo4j responds and set the password
  ansible.builtin.include_tasks: password.yml
  when: not ansible_check_mode and not __neo4j_restore_check_only | default(false)

- name: Print the restored backup
  ansible.builtin.debug:
    msg: Restored {{ __neo4j_restore.name }}, created by Neo4j {{ __neo4j_restore.about.version | default('unknown') }}
  when: not __neo4j_restore_check_only | default(false)

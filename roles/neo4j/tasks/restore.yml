---
- name: Refuse to give one member other data than the cluster has
  ansible.builtin.assert:
    that: not __neo4j_clustered
    quiet: true
    fail_msg: "Nothing was restored: Neo4j on {{ inventory_hostname }} is a member of a cluster, which is seeded as a whole (docs/memory.md)."

- name: Look at the backups
  sutazai.platform.backup_files_info:
    component: neo4j
    directory: "{{ __neo4j_backup_directory }}"
    host: "{{ inventory_hostname }}"
  register: __neo4j_backups
  when: not __neo4j_restore_upload

- name: Look at the backups on the controller
  sutazai.platform.backup_files_info:
    component: neo4j
    directory: "{{ neo4j_restore_from }}"
    by_host: true
  delegate_to: localhost
  become: false
  register: __neo4j_uploads
  when: __neo4j_restore_upload

- name: Choose the newest that is wanted
  ansible.builtin.set_fact:
    __neo4j_restore: >-
      {{ (__neo4j_uploads if __neo4j_restore_upload else __neo4j_backups).backups
         | sutazai.platform.backup_choice('' if __neo4j_restore_upload else neo4j_restore_from) }}

- name: Require a server that can say what it has
  ansible.builtin.include_tasks: verify.yml
  when: not neo4j_restore_replace_data

- name: Ask what is there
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
  when: not neo4j_restore_replace_data

- name: Refuse to overwrite what is there
  ansible.builtin.assert:
    that: __neo4j_there.json.results[0].data[0].row[0] == 0
    quiet: true
    fail_msg: >-
      Nothing was restored: Neo4j on {{ inventory_hostname }} has {{ __neo4j_there.json.results[0].data[0].row[0] }} nodes. To give them up for
      {{ __neo4j_restore.name }}, add -e restore_replace_data=true.
  when: not neo4j_restore_replace_data

- name: Restore it
  when: not ansible_check_mode
  block:
    - name: Make room for it
      ansible.builtin.file:
        path: "{{ __neo4j_restore_staging }}"
        state: directory
        owner: "{{ __neo4j_user }}"
        mode: "0700"

    - name: Unpack it
      ansible.builtin.unarchive:
        src: "{{ __neo4j_restore.path }}"
        dest: "{{ __neo4j_restore_staging }}"
        remote_src: "{{ not __neo4j_restore_upload }}"
        owner: "{{ __neo4j_user }}"

    - name: Load it beside what is there, and change over
      ansible.builtin.command:
        argv: [/bin/sh, -euc, "{{ lookup('sutazai.platform.template', 'restore.sh.j2') }}"]
      changed_when: true
  always:
    - name: Remove the unpacked backup
      ansible.builtin.file:
        path: "{{ __neo4j_restore_staging }}"
        state: absent

- name: Wait until it answers
  ansible.builtin.include_tasks: password.yml
  when: not ansible_check_mode

- name: Say what is there again
  ansible.builtin.debug:
    msg: "{{ __neo4j_restore.name }}, of Neo4j {{ __neo4j_restore.about.version | default('unknown') }}"

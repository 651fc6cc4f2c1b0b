---
- name: Measure the free space in the Neo4j data directory
  ansible.builtin.command:
    argv: [df, --output=avail, --block-size=1, "{{ neo4j_data_directory }}"]
  register: __neo4j_free
  check_mode: false
  changed_when: false # only reads

# The extracted dumps, and the loaded databases, which are at least as large as their dumps.
- name: Fail if the Neo4j backup does not fit on the data disk
  ansible.builtin.assert:
    that: __neo4j_free.stdout_lines[-1] | int >= __neo4j_needed | int
    quiet: true
    fail_msg: >-
      Nothing was restored, because {{ neo4j_data_directory }} on {{ inventory_hostname }} has
      {{ __neo4j_free.stdout_lines[-1] | int | human_readable }} free. Free at least {{ __neo4j_needed | int | human_readable }}.
  vars:
    __neo4j_needed: "{{ __neo4j_restore.size_bytes * 2 }}"

- name: Stage and load the Neo4j backup
  when: not ansible_check_mode
  block:
    - name: Create the staging directory for the backup
      ansible.builtin.file:
        path: "{{ __neo4j_restore_staging }}"
        state: directory
        owner: "{{ __neo4j_user }}"
        mode: "0700"

    - name: Extract the Neo4j backup
      ansible.builtin.unarchive:
        src: "{{ __neo4j_restore.path }}"
        dest: "{{ __neo4j_restore_staging }}"
        remote_src: "{{ not __neo4j_restore_upload }}"
        owner: "{{ __neo4j_user }}"

    - name: Find the dumps in the Neo4j backup
      ansible.builtin.find:
        paths: "{{ __neo4j_restore_staging }}"
        patterns: [neo4j.dump, system.dump, neo4j-*.backup, system-*.backup]
        size: "1"
      register: __neo4j_dumps

    - name: Fail if the Neo4j backup lacks a database
      ansible.builtin.assert:
        that: __neo4j_dumps.files | map(attribute='path') | map('basename') | map('regex_search', '^(?:neo4j|system)') | unique | length == 2
        quiet: true
        fail_msg: Nothing was restored, because {{ __neo4j_restore.name }} lacks the database neo4j or system. Choose another backup.

    - name: Load the backup and replace the data directory
      ansible.builtin.command:
        argv: "{{ ([__neo4j_standby, 'pause'] if __neo4j_paired else []) + ['/bin/sh', '-euc', lookup('sutazai.platform.template', 'restore.sh.j2')] }}"
      changed_when: true
      when: not __neo4j_restore_check_only | default(false)
  always:
    - name: Delete the extracted backup
      ansible.builtin.file:
        path: "{{ __neo4j_restore_staging }}"
        state: absent

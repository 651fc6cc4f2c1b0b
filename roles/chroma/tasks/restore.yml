---
# Each host gets back what it had itself. Collections that have moved to another shard since are in two places then, which scale_memory.yml puts right.
- name: List the Chroma backups on this host
  sutazai.platform.backup_files_info:
    component: chroma
    suffix: gz
    directory: "{{ __chroma_backup_directory }}"
    host: "{{ inventory_hostname }}"
  register: __chroma_backups
  when: not __chroma_restore_upload

- name: List the Chroma backups on the controller
  sutazai.platform.backup_files_info:
    component: chroma
    suffix: gz
    directory: "{{ chroma_restore_from }}"
    by_host: true
  delegate_to: localhost
  become: false
  run_once: true
  register: __chroma_uploads
  when: __chroma_restore_upload

- name: Select the backup to restore
  ansible.builtin.set_fact:
    __chroma_restore: >-
      {{ (__chroma_uploads if __chroma_restore_upload else __chroma_backups).backups | selectattr('host', 'equalto', inventory_hostname)
         | sutazai.platform.backup_choice('' if __chroma_restore_upload else chroma_restore_from) }}

- name: Fail if the restore would overwrite existing collections
  sutazai.platform.chroma_restore:
    port: "{{ __chroma_local_port }}"
    replace_data: "{{ chroma_restore_replace_data }}"

- name: Measure the free space in the Chroma data directory
  ansible.builtin.command:
    argv: [df, --output=avail, --block-size=1, "{{ chroma_data_directory }}"]
  register: __chroma_free
  check_mode: false
  changed_when: false # only reads
  when: __chroma_restore_upload

# The copy, and the loaded collections, which are at least as large.
- name: Fail if the Chroma backup does not fit on the data disk
  ansible.builtin.assert:
    that: __chroma_free.stdout_lines[-1] | int >= __chroma_needed | int
    quiet: true
    fail_msg: >-
      Nothing was restored, because {{ chroma_data_directory }} on {{ inventory_hostname }} has
      {{ __chroma_free.stdout_lines[-1] | int | human_readable }} free. Free at least {{ __chroma_needed | int | human_readable }}.
  vars:
    __chroma_needed: "{{ __chroma_restore.size_bytes * 2 }}"
  when: __chroma_restore_upload

- name: Restore the Chroma backup
  block:
    - name: Copy the backup from the controller
      ansible.builtin.copy:
        src: "{{ __chroma_restore.path }}"
        dest: "{{ __chroma_restore_staging }}"
        mode: "0600"
      when: __chroma_restore_upload

    - name: Check the backups of all shards before one is replaced
      sutazai.platform.chroma_restore: &load
        path: "{{ __chroma_restore_staging if __chroma_restore_upload else __chroma_restore.path }}"
        port: "{{ __chroma_local_port }}"
        replace_data: "{{ chroma_restore_replace_data }}"
      check_mode: true
      changed_when: false # only reads
      when: not (__chroma_restore_upload and ansible_check_mode)

    - name: Load the backup into Chroma
      sutazai.platform.chroma_restore: *load
      register: __chroma_restored
      when: not (__chroma_restore_upload and ansible_check_mode) and not __chroma_restore_check_only | default(false)
  always:
    - name: Delete the temporary copy of the backup
      sutazai.platform.files:
        files:
          - {path: "{{ __chroma_restore_staging }}", state: absent}
      when: __chroma_restore_upload

- name: Print the restored backup
  ansible.builtin.debug:
    msg: >-
      {{ 'Selected ' ~ __chroma_restore.name if __chroma_restored is skipped or ansible_check_mode else
         'Restored %s: %s collections with %s records' % (__chroma_restore.name, __chroma_restored.collection_count, __chroma_restored.record_count) }}

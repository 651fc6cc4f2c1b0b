---
# An empty shard that the workers already use has lost its data. A file records that before Chroma creates a new database.
- name: Check whether Chroma has a database
  ansible.builtin.stat:
    path: "{{ chroma_data_directory }}/chroma.sqlite3"
    get_checksum: false
  register: __chroma_database

- name: Detect the loss of the shard's data
  when: not __chroma_database.stat.exists
  block:
    - name: Query the reachable workers
      block:
        - name: Search the workers' settings for this shard
          ansible.builtin.lineinfile:
            path: "{{ __chroma_worker_settings_file }}"
            regexp: '^SUTAZAI_MEMORY_SHARDS=.*"{{ inventory_hostname | regex_escape }}":'
            state: absent
          check_mode: true
          diff: false
          changed_when: false # only reads, because of check_mode
          delegate_to: "{{ item }}"
          loop: "{{ groups['agents'] | default([]) }}"
          ignore_unreachable: true # the other workers have the same settings
          any_errors_fatal: false
          register: __chroma_workers
      rescue:
        - name: Apply the play's any_errors_fatal to the failed query
          ansible.builtin.fail:
            msg: The previous task has failed on a reachable host. Fix its error, and run the playbook again.

    - name: Record that the shard has lost its data
      sutazai.platform.files:
        files:
          - {path: "{{ __chroma_lost_file }}", content: "This shard must be restored."}
      when: __chroma_lost

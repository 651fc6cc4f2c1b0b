---
- name: Write the workers' configuration and systemd units
  sutazai.platform.files:
    files: >-
      {{ __celery_files + __celery_key_files + (__celery_tracing_login if celery_tracing_password else [])
         + (__celery_history_login if __celery_history else [])
         + (__celery_memory_files if __celery_memory_database else [{'path': __celery_memory_password_file, 'state': 'absent'}]) + __celery_drop_ins }}
  diff: false
  no_log: true
  register: __celery_written

- name: Find the API keys of removed models
  ansible.builtin.find:
    paths: "{{ __celery_keys }}"
    excludes: "{{ __celery_key_files[1:] | map(attribute='path') | map('basename') }}"
  register: __celery_unused_keys
  when: __celery_key_files | length > 1 and __celery_keys not in __celery_written.changed_paths

- name: Delete the API keys of removed models
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ __celery_unused_keys.files | default([]) | map(attribute='path') }}"

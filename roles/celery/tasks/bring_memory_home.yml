---
# With the workers' own settings, so that both look for a collection in the same place.
- name: Move Chroma collections to their assigned shards
  ansible.builtin.command:
    argv: [runuser, -u, "{{ __celery_user }}", --, "{{ __celery_runtime }}/bin/python", -m, sutazai_runtime.memory]
    chdir: "{{ __celery_home }}"
  environment:
    SUTAZAI_SETTINGS_FILE: "{{ __celery_settings_file }}"
  register: __celery_moved
  changed_when: __celery_moved.stdout_lines | default([]) | length > 1
  when: __celery_memory_chroma

- name: Print the number of moved collections
  ansible.builtin.debug:
    msg: "{{ __celery_moved.stdout_lines | length - 1 }} of {{ (__celery_moved.stdout_lines | last | from_json).collections }} collections have moved"
  when: __celery_memory_chroma and not ansible_check_mode

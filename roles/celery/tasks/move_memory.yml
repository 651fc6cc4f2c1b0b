---
- name: Copy, verify and switch each agent's memory
  ansible.builtin.command:
    argv: "{{ ['runuser', '-u', __celery_user, '--'] + __celery_memory_admin + ['move'] }}"
    chdir: "{{ __celery_home }}"
  environment:
    SUTAZAI_SETTINGS_FILE: "{{ __celery_settings_file }}"
  register: __celery_moved
  changed_when: __celery_moved.stdout | default('') | length > 0

- name: Print the result of the move
  ansible.builtin.debug:
    msg: >-
      All agent memory is in PostgreSQL. This run moved {{ __celery_moved.stdout_lines | select('match', 'moved ') | length }} agents.
      Set celery_memory_store to postgresql and run sutazai.platform.site.
  when: not ansible_check_mode

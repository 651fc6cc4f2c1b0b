---
- name: Create the memory tables
  ansible.builtin.command:
    argv: "{{ ['runuser', '-u', __celery_user, '--'] + __celery_memory_admin + ['setup'] }}"
    chdir: /
  environment:
    SUTAZAI_SETTINGS_FILE: "{{ __celery_settings_file }}"
  register: __celery_memory_setup
  changed_when: __celery_memory_setup.stdout | default('') | length > 0
  run_once: true

- name: Start the memory maintenance timer
  sutazai.platform.clustered_service:
    name: "{{ __celery_memory_unit | basename }}.timer"

---
# The workers try each line whenever they connect. The old password is first, because an older runtime reads only the first line.
- name: Write the passwords of the history and memory databases
  sutazai.platform.files:
    files:
      - path: "{{ __celery_configuration }}/{{ item.key }}"
        content: "{{ ((__celery_in_use[item.key].splitlines() if celery_rotate_keep_previous else []) + [item.value]) | unique(true) | join('\n') }}"
        owner: "{{ __celery_user }}"
        mode: "0600"
  loop: "{{ {'history.password': celery_history_password, 'memory.password': celery_memory_password} | dict2items | selectattr('value') }}"
  when: item.key in __celery_in_use
  diff: false
  no_log: true

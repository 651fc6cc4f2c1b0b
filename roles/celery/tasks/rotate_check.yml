---
- name: Find the workers' settings and password files
  ansible.builtin.find:
    paths: "{{ __celery_configuration }}"
    patterns: [settings.env, redis.password, history.password, memory.password]
  register: __celery_login_files

- name: Read the workers' settings and password files
  ansible.builtin.slurp:
    src: "{{ item }}"
  loop: "{{ __celery_login_files.files | map(attribute='path') }}"
  register: __celery_login_contents
  no_log: true

- name: Record the logins that the workers use
  ansible.builtin.set_fact:
    __celery_in_use: "{{ __texts }}"
    __celery_redis_logins: "{{ [celery_redis_user] | product(__texts.get('redis.password', '').splitlines() | map('hash', 'sha256')) | map('list') }}"
  no_log: true
  vars:
    __results: "{{ __celery_login_contents.results }}"
    __texts: "{{ dict(__results | map(attribute='item') | map('basename') | zip(__results | map(attribute='content') | map('b64decode'))) }}"

- name: Fail if the workers would get the password of another user
  ansible.builtin.assert:
    that: __renamed | length == 0
    fail_msg: >-
      The workers run with {{ __renamed | join(', ') }}, but the inventory names another user. Run site to change a user. Nothing was changed.
    quiet: true
  vars:
    __wanted: ["RABBITMQ_USERNAME={{ celery_rabbitmq_user }}", "REDIS_USERNAME={{ celery_redis_user }}", "HISTORY_USERNAME={{ celery_history_user }}"]
    __renamed: "{{ __celery_in_use.get('settings.env', '') | regex_findall('(?:RABBITMQ|REDIS|HISTORY)_USERNAME=.*') | difference(__wanted) }}"

---
# The entry point end deletes this file first.
- name: Check whether the Redis copier has its password
  ansible.builtin.stat:
    path: "{{ __redis_copier_configuration }}/cluster.password"
    get_checksum: false
  register: __redis_copier_login

- name: Query both sides for blockers of the step {{ redis_copier_next_step }}
  ansible.builtin.command:
    argv: "{{ __redis_copier_ask + ['ready', redis_copier_next_step] }}"
  register: __redis_copier_ready
  check_mode: false
  changed_when: false # a query
  failed_when: __redis_copier_ready.rc | default(-1) not in [0, 1, 2] # the next task reports status 1
  when: __redis_copier_login.stat.exists

- name: Fail if the Redis copier cannot check the step {{ redis_copier_next_step }}
  ansible.builtin.assert:
    that: __redis_copier_ready.stdout | default('') | length > 0 or (redis_copier_next_step == 'end' and not __redis_copier_login.stat.exists)
    quiet: true
    fail_msg: >-
      {{ 'The Redis copier is not installed, or is from an earlier release. Run sutazai.platform.cache with --tags redis_copier.'
         if not __redis_copier_login.stat.exists or 'invalid choice' in __redis_copier_ready.stderr | default('')
         else 'The Redis copier cannot query both sides: ' ~ __redis_copier_ready.stderr | default('') }}

- name: Record the blockers of the step {{ redis_copier_next_step }}
  ansible.builtin.set_fact:
    redis_copier_result: "{{ __redis_copier_ready.stdout | from_json if __redis_copier_login.stat.exists else {'problems': [], 'done': true} }}"

- name: Fail if anything blocks the step {{ redis_copier_next_step }}
  ansible.builtin.assert:
    that: redis_copier_result.problems | length == 0
    quiet: true
    fail_msg: "{{ redis_copier_result.problems | join(' ') }}"

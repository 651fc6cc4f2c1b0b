---
# For one host at a time. Every node has to accept the new passwords before one may sign in with them at another: rotate.yml.
- name: Fail if Redis would reject a password that a client still uses
  ansible.builtin.assert:
    that: __redis_locked_out | length == 0
    fail_msg: >-
      Agents, workers or the Redis copier use another password for these Redis users: {{ __redis_locked_out | unique | join(', ') }}. Keep the old password
      as redis_previous_application_password, redis_previous_agent_password, redis_previous_admin_password or the user's previous_password. If you have
      a copier, set redis_copier_password to its user's new password. Then run again. Redis was not changed.
    quiet: true
  vars:
    __redis_admin: {name: "{{ redis_admin_user }}", password: "{{ redis_admin_password }}", previous_password: "{{ redis_previous_admin_password }}"}
    __redis_locked_out: >-
      {%- set names = [] -%}
      {%- for name, digest in redis_client_logins -%}
      {%- for user in redis_users + __redis_agent_users + [__redis_admin]
            if user.name == name and digest not in [user.password, user.previous_password | default('')] | select | map('hash', 'sha256') -%}
      {%- set _ = names.append(name) -%}
      {%- endfor -%}
      {%- endfor -%}
      {{ names }}

- name: Log in with the previous admin password and check the health of Redis
  ansible.builtin.include_tasks: verify.yml
  vars:
    __redis_sign_in_password: "{{ redis_previous_admin_password or redis_admin_password }}"

- name: Check the sentinel's password
  ansible.builtin.include_tasks: sentinel/rotate_check.yml
  when: redis_mode == 'sentinel'

- name: Write the ACL users with the new and the previous passwords
  sutazai.platform.files:
    files: "{{ __redis_user_files }}"
  no_log: true

- name: Reload the Redis ACL users
  sutazai.platform.clustered_service:
    name: "{{ __redis_unit }}"
    reload_paths: ["{{ __redis_acl_file }}"]

# The user metrics has only one password, so its exporter follows at once.
- name: Update the password of the Redis exporter
  ansible.builtin.include_tasks: metrics.yml
  when: redis_metrics_password | length > 0

- name: Update the sentinel's ACL users
  ansible.builtin.include_tasks: sentinel/rotate_accept.yml
  when: redis_mode == 'sentinel'

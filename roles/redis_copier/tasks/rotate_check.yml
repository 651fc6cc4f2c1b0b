---
# A finished migration has no password file.
- name: Find the Redis copier's password file
  ansible.builtin.stat:
    path: "{{ __redis_copier_configuration }}/cluster.password"
    get_checksum: false
  register: __redis_copier_password_file

- name: Find the Redis copier's logins for the platform's Redis
  when: __redis_copier_password_file.stat.exists and not redis_copier_application
  no_log: true
  block:
    - name: Read the Redis copier's password
      ansible.builtin.slurp:
        src: "{{ __redis_copier_password_file.stat.path }}"
      register: __redis_copier_in_use

    - name: Record the Redis copier's current and new login
      ansible.builtin.set_fact:
        __redis_copier_logins: "{{ [redis_copier_user] | product(__passwords | map('hash', 'sha256')) | map('list') }}"
      vars:
        __passwords: "{{ (__redis_copier_in_use.content | b64decode).splitlines() + [redis_copier_password] }}"

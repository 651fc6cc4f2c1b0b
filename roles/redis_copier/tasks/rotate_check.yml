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

# A switchover holds the lock, and does not start while the file "rotating" exists. rotate.yml removes that file.
- name: Keep the rotation and a switchover apart
  when: __redis_copier_password_file.stat.exists and not redis_copier_application
  block:
    - name: Block switchovers until the rotation has finished
      ansible.builtin.command:
        argv: >-
          {{ ['runuser', '--user=' ~ __redis_copier_user, '--', 'flock', '--wait=2', '--conflict-exit-code=75', 'wanted']
             + (['true'] if ansible_check_mode else ['touch', 'rotating']) }}
        chdir: "{{ __redis_copier_directory }}"
      register: __redis_copier_lock
      check_mode: false
      changed_when: false # the same run removes the file
      failed_when: __redis_copier_lock.rc | default(1) not in [0, 75]

    - name: Fail if a Redis switchover is running
      ansible.builtin.assert:
        that: __redis_copier_lock.rc == 0
        fail_msg: >-
          The Redis copier on {{ inventory_hostname }} is running a switchover or the step accept. Wait until that step has finished, and run again.
          Nothing was changed.
        quiet: true

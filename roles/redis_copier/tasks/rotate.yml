---
- name: Switch the installed Redis copier to its new password
  when: __redis_copier_password_file.stat.exists and not redis_copier_application
  block:
    - name: Write the Redis copier's password
      sutazai.platform.files:
        files:
          - {path: "{{ __redis_copier_password_file.stat.path }}", content: "{{ redis_copier_password }}", owner: "{{ __redis_copier_user }}", mode: "0600"}
      diff: false
      no_log: true

    - name: Restart the Redis copier if it started before the password changed
      sutazai.platform.clustered_service:
        name: sutazai-redis-copier
        restart_paths: ["{{ __redis_copier_password_file.stat.path }}"]
        on_stale: restart

    - name: Allow switchovers again
      ansible.builtin.file:
        path: "{{ __redis_copier_directory }}/rotating"
        state: absent
      changed_when: false # rotate_check.yml has created the file

    - name: Wait until the copier is healthy
      ansible.builtin.include_tasks: verify.yml

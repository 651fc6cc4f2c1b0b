---
# The workers read this password only at startup.
- name: Switch the installed workers to the new Redis password
  when: "'redis.password' in __celery_in_use"
  block:
    - name: Verify the workers before their password changes
      ansible.builtin.include_tasks: verify.yml
      when: __celery_in_use['redis.password'].splitlines() != [celery_redis_password]

    - name: Write the workers' Redis password
      sutazai.platform.files:
        files:
          - {path: "{{ __celery_configuration }}/redis.password", content: "{{ celery_redis_password }}", owner: "{{ __celery_user }}", mode: "0600"}
      diff: false
      no_log: true

    - name: Restart the workers that started before the password changed
      sutazai.platform.clustered_service:
        name: "celery-worker@{{ item }}"
        restart_paths: ["{{ __celery_configuration }}/redis.password"]
        on_stale: restart
      loop: "{{ __celery_names }}"

    - name: Wait until the workers respond
      ansible.builtin.include_tasks: verify.yml

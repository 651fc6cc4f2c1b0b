---
# For a host that isn't in the group any more. What a worker has begun it ends; what it hasn't, the broker gives to the others.
- name: Stop and disable all workers
  ansible.builtin.include_tasks: unwanted.yml
  vars:
    __celery_names: []

- name: Delete the workers' password files
  sutazai.platform.files:
    files:
      - {path: "{{ __celery_configuration }}/rabbitmq.password", state: absent}
      - {path: "{{ __celery_configuration }}/redis.password", state: absent}
      - {path: "{{ __celery_configuration }}/history.password", state: absent}
      - {path: "{{ __celery_memory_password_file }}", state: absent}
      - {path: "{{ __celery_configuration }}/inference.key", state: absent}
      - {path: "{{ __celery_keys }}", state: absent}
      - {path: "{{ __celery_tracing_file }}", state: absent}

---
# Brings Redis to the inventory's passwords, one node at a time, without a restart. Imported by rotate_secrets.yml. While
# redis_previous_… are set, the previous ones are accepted too; without them the run takes them away.
- name: Add the new Redis passwords, one node at a time
  hosts: redis:&rotate_secrets_redis
  become: true
  gather_facts: false
  serial: 1
  tasks:
    - name: Configure this node to accept the new passwords
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: rotate_accept
      vars:
        redis_client_logins: >-
          {{ (hostvars.values() | map(attribute='__agent_redis_logins', default=[]) | list
              + hostvars.values() | map(attribute='__redis_copier_logins', default=[]) | list
              + hostvars.values() | map(attribute='__celery_redis_logins', default=[]) | list) | flatten(levels=1) }}

- name: Switch to the new Redis passwords, one node at a time
  hosts: redis:&rotate_secrets_redis
  become: true
  gather_facts: false
  serial: 1
  tasks:
    - name: Configure this node to authenticate with the new passwords
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: rotate

- name: Verify Redis
  hosts: redis:&rotate_secrets_redis
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run the Redis health check
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: verify
      when: not ansible_check_mode # the nodes don't know the new password then

- name: Switch the workers to the new Redis password, one host at a time
  hosts: agents:&rotate_secrets_redis
  become: true
  gather_facts: false
  serial: 1
  tasks:
    - name: Restart the workers whose Redis password has changed
      ansible.builtin.include_role:
        name: sutazai.platform.celery
        tasks_from: rotate_redis

- name: Switch the Redis copier to the new password
  hosts: "{{ groups['redis_copier'] | default([]) | select('in', groups['rotate_secrets_redis'] | default([])) | list }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Restart the Redis copier if its password has changed
      ansible.builtin.include_role: {name: sutazai.platform.redis_copier, tasks_from: rotate}

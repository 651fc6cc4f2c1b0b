---
- name: Validate the applications' Redis settings
  ansible.builtin.import_tasks: preflight.yml
- name: Remove the Redis servers that are no longer needed
  ansible.builtin.import_tasks: remove.yml
- name: Install Redis
  ansible.builtin.import_tasks: install.yml
  when: __application_redis_names | length > 0
- name: Configure the Redis servers
  ansible.builtin.import_tasks: configure.yml
- name: Start the Redis servers
  ansible.builtin.import_tasks: service.yml
- name: Set up replication
  ansible.builtin.import_tasks: cluster.yml

---
- name: Validate the Redis settings and existing data
  ansible.builtin.import_tasks: preflight.yml
- name: Install Redis
  ansible.builtin.import_tasks: install.yml
- name: Configure Redis
  ansible.builtin.import_tasks: configure.yml
- name: Start Redis
  ansible.builtin.import_tasks: service.yml
- name: Create the Redis cluster
  ansible.builtin.include_tasks: "{{ redis_mode }}/form.yml"
- name: Schedule backups
  ansible.builtin.import_tasks: backup_timer.yml
- name: Set up Redis metrics
  ansible.builtin.include_tasks: metrics.yml
  when: redis_metrics_password | length > 0
- name: Register Redis in Consul
  ansible.builtin.import_tasks: register.yml

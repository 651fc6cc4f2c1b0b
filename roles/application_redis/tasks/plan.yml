---
- name: List the applications' Redis servers
  ansible.builtin.set_fact:
    __application_redis_plan: "{{ application_redis_applications | sutazai.platform.application_redis_instances(application_redis_maxmemory_bytes | int) }}"
  no_log: true

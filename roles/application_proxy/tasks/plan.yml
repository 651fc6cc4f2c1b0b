---
- name: Read the applications' stores
  ansible.builtin.set_fact:
    __application_proxy_plan: "{{ application_proxy_applications }}"
  no_log: true

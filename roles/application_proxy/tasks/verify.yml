---
- name: Read the applications' stores
  ansible.builtin.import_tasks: plan.yml
  when: __application_proxy_plan is not defined

- name: Verify that the store proxy has the current configuration and reaches every store
  ansible.builtin.uri:
    url: "http://127.0.0.1:{{ application_proxy_status_port }}/"
    use_proxy: false
  register: __application_proxy_status
  until: >-
    __application_proxy_status.json is defined and __application_proxy_status.json.unavailable | length == 0
    and __application_proxy_status.json.configuration == __application_proxy_digest
  retries: "{{ application_proxy_wait_seconds | int // 2 }}"
  delay: 2
  check_mode: false
  when: not (ansible_check_mode and __application_proxy_rendered is defined) # in check mode, main.yml has not applied its configuration

---
- name: Restart the log shipper
  sutazai.platform.clustered_service:
    name: "{{ __log_shipper_name }}"
    state: restarted

- name: Check that the log shipper runs
  ansible.builtin.include_tasks: verify.yml

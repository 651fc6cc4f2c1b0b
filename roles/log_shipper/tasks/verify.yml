---
# In check mode, the shipper may not be installed yet.
- name: Check that the log shipper is active
  ansible.builtin.systemd_service:
    name: "{{ __log_shipper_name }}"
  register: __log_shipper_status
  when: not ansible_check_mode

- name: Report the stopped log shipper
  ansible.builtin.fail:
    msg: The log shipper on {{ inventory_hostname }} is not running. Check `journalctl -u {{ __log_shipper_name }}`.
  when: not ansible_check_mode and __log_shipper_status.status.ActiveState | default('') != 'active'

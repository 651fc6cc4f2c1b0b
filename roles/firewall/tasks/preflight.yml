---
- name: Compare the firewall rules with the inventory
  sutazai.platform.firewall:
    state: "{{ 'present' if firewall_enabled | bool else 'absent' }}"
    policy: "{{ __firewall_policy }}"
    rollback_seconds: "{{ firewall_rollback_seconds }}"
  check_mode: true
  diff: false
  changed_when: false # configure.yml makes the change
  ignore_unreachable: true # a dead host must not keep the other hosts from allowing its replacement
  register: __firewall_found

- name: Report that the host's firewall was not updated
  ansible.builtin.debug:
    msg: "{{ inventory_hostname }} is unreachable and keeps its old firewall rules. Run sutazai.platform.firewall when the host is up again."
  when: __firewall_found is unreachable and firewall_enabled | bool

# A host that joins a group always gets new rules itself, so a run without changes skips this check.
- name: Check the firewalls of the hosts outside this run
  ansible.builtin.include_tasks:
    file: others.yml
    apply: {tags: always}
  when:
    - __firewall_others | length > 0
    - ansible_play_batch | map('extract', hostvars, '__firewall_found') | map(attribute='current', default=true) | reject | list | length > 0

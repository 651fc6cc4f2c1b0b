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
  any_errors_fatal: false # otherwise an unreachable host ends the play, even if it is ignored
  register: __firewall_found

- name: Stop before any change if the firewall check failed on another host
  ansible.builtin.fail:
    msg: "No firewall was changed, because the check failed on {{ __failed | join(', ') }}."
  when: __failed | length > 0
  vars:
    __failed: >-
      {{ ansible_play_hosts_all | difference(ansible_play_hosts) | map('extract', hostvars) | selectattr('__firewall_found', 'defined')
         | selectattr('__firewall_found', 'failed') | map(attribute='inventory_hostname') | list }}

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
    - inventory_hostname == ansible_play_batch[0] # run_once would end the play if another host is unreachable
    - __firewall_others | length > 0
    - ansible_play_batch | map('extract', hostvars, '__firewall_found') | map(attribute='current', default=true) | reject | list | length > 0

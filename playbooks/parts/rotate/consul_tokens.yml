---
# Gives whatever has a token in Consul a new one, one host at a time. The former ones are valid until all have new ones. Fabio and sidecars read
# theirs only when they start: they are restarted, nothing else is. Imported by rotate_secrets.yml.
- name: Check Fabio and sidecar health before the rolling restart
  hosts: all:&rotate_secrets_consul_tokens
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Verify each service that the token rotation restarts
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ item.role }}"
        tasks_from: verify
      loop: "{{ groups | sutazai.platform.roles_with('verify', inventory_hostname) | selectattr('token_at_start') }}"
      loop_control:
        label: "{{ item.role }}"

- name: Create new Consul tokens, one host at a time
  hosts: all:&rotate_secrets_consul_tokens
  become: true
  gather_subset: [min, network, hardware, virtual]
  serial: 1
  vars:
    platform_consul_reissue_tokens_before: "{{ __rotate_secrets_before }}"
    platform_consul_retire_former_tokens: false
  tasks:
    - name: Switch this host to new Consul tokens
      ansible.builtin.include_tasks: ../tasks/rotate_tokens.yml

# Some are one for many hosts: Patroni's, and the one that every agent answers DNS with.
- name: Delete the old Consul tokens, one host at a time
  hosts: all:&rotate_secrets_consul_tokens
  become: true
  gather_subset: [min, network, hardware, virtual]
  serial: 1
  vars:
    # A shared token can be older than this run, if an interrupted run created it. Replacing it here would delete it while other hosts use it.
    platform_consul_reissue_tokens_before: 0
    platform_consul_retire_former_tokens: true
    __rotate_left_out: "{{ groups['all'] | reject('in', ansible_play_hosts_all) | list }}"
  tasks:
    - name: Report that the old tokens stay valid
      ansible.builtin.debug:
        msg: >-
          The old tokens stay valid, because hosts that were not in this run may still use them: {{ __rotate_left_out | join(', ') }}. To finish
          the rotation and delete the old tokens, run the playbook again without --limit and with -e rotate_secrets_before={{ __rotate_secrets_before }}.
      when: __rotate_left_out | length > 0 and inventory_hostname == ansible_play_hosts_all[0]
    - name: Delete this host's old Consul tokens
      ansible.builtin.include_tasks: ../tasks/rotate_tokens.yml
      when: __rotate_left_out | length == 0

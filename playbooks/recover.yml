---
# Recovers the platform after several hosts are lost for good, even if a cluster has lost its quorum. See docs/incidents/recovery.md.
# Without recover_confirm, the playbook only prints its plan and the data that is lost. If it is interrupted, run it again.
#   -e recover_lost_hosts=node-1,node-2   required: the lost hosts, whose names new machines take
#   -e recover_confirm=recover-1a2b3c4d   the code that the plan ends with
- name: Validate the recovery options
  hosts: "{{ lookup('sutazai.platform.within_limits', 'all') }}"
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Validate recover_lost_hosts
      ansible.builtin.assert:
        that: __problem == ''
        quiet: true
        fail_msg: "{{ __problem }} Nothing was changed."
      run_once: true # noqa: run-once[task] the same for all hosts
      vars:
        __lost: &lost >-
          {{ (recover_lost_hosts.split(',') if recover_lost_hosts | default([]) is string else recover_lost_hosts | default([]))
             | map('trim') | select | unique | list }}
        __unknown: "{{ __lost | reject('in', groups['all']) | join(', ') }}"
        __problem: >-
          {{ 'recover_lost_hosts is not set. Pass the lost hosts with -e recover_lost_hosts=HOST,HOST.' if not __lost
             else 'recover_lost_hosts has ' ~ __unknown ~ ', which is not in the inventory. Pass inventory host names.' if __unknown
             else 'A recovery needs every host and every step. Run it without --limit and --tags.'
             if ansible_limit is defined or ansible_run_tags | list != ['all'] or ansible_skip_tags | length > 0 else '' }}

- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__guard_recovery: true, __guard_defer: true, __guard_only_reads: "{{ recover_confirm is undefined }}"}

- name: Check the inventory before the recovery
  ansible.builtin.import_playbook: preflight.yml
  vars:
    __preflight_hosts: []
    __preflight_restoring: true

- name: Plan the recovery
  hosts: all
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    __lost: *lost
    __marker: &marker /var/lib/sutazai-recovering
    __older_inventory: &older >-
      {{ __guard_held.results | default([]) | map(attribute='older', default='') | select | unique
         | map('regex_replace', '(?s).+', 'WARNING: \g<0> If the recovery runs without that change, pull afterwards and run site.') | list }}
    __clusters: [consul_servers, postgresql, redis, application_redis, rabbitmq, swarm_managers]
  module_defaults:
    sutazai.platform.recovery_info: &connection
      address: "{{ platform_address }}"
      ca_file: "{{ platform_tls_ca_file | default(omit) }}"
      cert_file: "{{ platform_tls_cert_file | default(omit) }}"
      key_file: "{{ platform_tls_key_file | default(omit) }}"
      consul_token: "{{ platform_consul_management_token | default(omit) }}"
      patroni_port: "{{ patroni_rest_port | default(platform_patroni_port) | default(omit) }}"
      redis_port: "{{ redis_port | default(omit) }}"
      redis_sentinel_port: "{{ redis_sentinel_port | default(omit) }}"
      redis_master_name: "{{ redis_sentinel_master_name | default(omit) }}"
      redis_username: "{{ redis_admin_user | default(omit) }}"
      redis_password: "{{ redis_admin_password | default(omit) }}"
      application_redis: "{{ __application_redis_logins | default([]) }}"
  tasks:
    - name: List the applications' Redis servers
      ansible.builtin.include_role: {name: sutazai.platform.application_redis, tasks_from: logins}
      when:
        - "'application_redis' in group_names and applications | default([], true) | length > 0"
        - groups['application_redis'] | intersect(__lost) | length > 0 # the list needs the Compose files

    - name: Read each host's state in its clusters
      sutazai.platform.recovery_info:
        clusters: "{{ [] if inventory_hostname in __lost else __clusters | select('in', group_names) | list }}"
        marker: "{{ __marker }}"
      register: __recover_found
      ignore_unreachable: true
      any_errors_fatal: false # the plan reports unreachable and failed hosts

    - name: Print the plan and check its confirmation
      ansible.builtin.import_tasks: parts/recover/confirm.yml

- name: Check the new machines
  ansible.builtin.import_playbook: preflight.yml
  vars: {__preflight_hosts: *lost, __preflight_restoring: true}

- name: Take the lock of any other run
  ansible.builtin.import_playbook: parts/take_lock.yml

- name: Restore the quorums
  hosts: all
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars: {__lost: *lost, __marker: *marker}
  module_defaults: {sutazai.platform.recovery_step: *connection}
  tasks:
    - name: Run the plan's steps in order
      ansible.builtin.include_tasks: parts/recover/step.yml
      loop: "{{ __recover_plan.steps }}"
      loop_control:
        loop_var: __step
        label: "{{ __step.title }}: {{ __step.action }} on {{ __step.host }}"

    - name: Mark the new machines, so that another run resumes with the installation
      ansible.builtin.copy: {dest: "{{ __marker }}", content: "{{ __lost | join(' ') }}", mode: "0600"}
      when: inventory_hostname in __lost

    - name: Clear the cached facts of the lost machines
      ansible.builtin.meta: clear_facts

    # A strategy that keeps its interpreter, such as Mitogen, would remember that the new machines lack redis-py.
    - name: Reset the connections
      ansible.builtin.meta: reset_connection

- name: Install the new machines and verify the platform
  ansible.builtin.import_playbook: site.yml
  vars:
    __preflight_restoring: true # the stores may accept no writes until they have replicas again
    __recover_lost: *lost
    glusterfs_new_disks: "{{ __recover_lost | join(',') }}"
    qdrant_replace_member: "{{ inventory_hostname if inventory_hostname in __recover_lost else '' }}"

- name: Finish the recovery
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Remove the recovery marker from the new machines
      ansible.builtin.file: {path: *marker, state: absent}

    - name: Print the result of the recovery
      sutazai.platform.display_text:
        lines: "{{ __result + __older_inventory }}"
      vars:
        __lost: *lost
        __older_inventory: *older
        __result:
          - "The recovery is complete. New machines: {{ __lost | join(', ') }}."
          - Keep the old machines off. Check your data against the plan's losses, and then run sutazai.platform.backup.
      when: groups['all'] | difference(ansible_play_hosts) | length == 0
      run_once: true # noqa: run-once[task] one result for all hosts

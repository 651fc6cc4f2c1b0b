---
# Replaces a dead host with a new machine. Keep the host's inventory name, because the clusters identify members by name, and update its addresses if
# they have changed. The playbook is idempotent: if it is interrupted, run it again. For a machine with a different name, use scale.yml.
#   -e replace_host=redis-3  required: the host's inventory name
- name: Validate the replacement options
  hosts: "{{ lookup('sutazai.platform.within_limits', 'all') }}" # --limit would skip a play on localhost
  gather_facts: false
  any_errors_fatal: true
  become: false
  tags: [always]
  tasks:
    - name: Validate replace_host
      ansible.builtin.assert:
        that: __problem == ''
        quiet: true
        fail_msg: "replace_host is {{ __problem }}. Nothing was changed."
      run_once: true # noqa: run-once[task] the same for all hosts
      vars:
        __removed: "{{ hostvars[replace_host].group_names | select('match', '.*_removed$') | join(', ') }}"
        __clusters: "{{ hostvars[replace_host].group_names | intersect(['rabbitmq', 'redis', 'application_redis', 'postgresql']) }}"
        __left_out: >-
          {{ [__clusters, 'consul_servers', 'swarm_managers'] | flatten | select('in', groups) | map('extract', groups) | flatten | union([replace_host])
             | difference(ansible_play_hosts_all) | sort | join(', ') }}
        __problem: >-
          {{ 'not set. Pass the host name with -e replace_host=HOST' if replace_host is not defined
             else "'" ~ replace_host ~ "', which is not in the inventory. Pass an inventory host name" if replace_host not in groups['all']
             else "'" ~ replace_host ~ "', which is in " ~ __removed ~ '. Remove the host from that group, or run sutazai.platform.scale' if __removed
             else "'" ~ replace_host ~ "', whose replacement needs " ~ __left_out ~ '. Run it without --limit' if __left_out
             else "'" ~ replace_host ~ "', whose replacement needs every step. Run it without --tags" if ansible_run_tags | list != ['all'] else '' }}

- name: Connect to the new machine
  hosts: "{{ replace_host | default('localhost') }}"
  gather_facts: false
  ignore_unreachable: true
  any_errors_fatal: false
  tasks:
    - name: Test the connection to the host
      ansible.builtin.ping:
      register: __replace_ping
    - name: Fail if the new machine is unreachable
      ansible.builtin.assert:
        that: __replace_ping.ping is defined
        quiet: true
        fail_msg: >-
          {{ inventory_hostname }} is unreachable over SSH: {{ __replace_ping.msg | default('no response.') }} Start the new machine at the address in
          the inventory, and add its host key to known_hosts. Nothing was changed.
    # Asked on the machine itself: for some seconds the others take one that has died for alive, and the new one has its address.
    - name: Check whether a Consul agent runs on the machine
      sutazai.platform.clustered_service:
        name: consul
        state: stopped
      become: true
      check_mode: true
      register: __replace_agent
    - name: Check whether the machine is a Swarm node
      sutazai.platform.swarm_info:
      become: true
      register: __replace_swarm
      when: group_names | intersect(['swarm_managers', 'agents']) | length > 0
    - name: Clear the cached facts of the old machine
      ansible.builtin.meta: clear_facts

- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml

- name: Check the inventory and the hosts before the replacement
  ansible.builtin.import_playbook: preflight.yml
  vars: {__preflight_hosts: all}

- name: Verify that the clusters are healthy without the host
  ansible.builtin.import_playbook: parts/drain/others.yml

- name: Remove the old machine from Consul and the Swarm
  ansible.builtin.import_playbook: parts/replace/forget.yml

# A RabbitMQ node of that name without data joins anew, a Redis node without data at that address takes the place of the one that is lost,
# a PostgreSQL member is made from the leader.
- name: Deploy and verify the new machine
  ansible.builtin.import_playbook: ../site.yml
  vars:
    qdrant_replace_member: "{{ replace_host }}"

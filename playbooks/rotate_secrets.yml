---
# Rotates secrets to the values in the inventory, one host at a time and only while the host's clusters are healthy. If it is interrupted, run it again.
# docs/operate/secrets.md explains what to change in the inventory first.
#   -e rotate_secrets_component=redis    required: consul_tokens, gossip_key, certificates, ca (includes certificates), rabbitmq, redis, postgresql or all
#   -e rotate_secrets_before=1795547363  replace tokens, certificates and CAs created before this Unix timestamp. The default is the start of the run
- name: Validate the rotation options
  hosts: "{{ lookup('sutazai.platform.within_limits', 'all') }}"
  gather_facts: false
  any_errors_fatal: true
  become: false
  tags: [always]
  vars:
    rotate_secrets_component: ""
    rotate_secrets_before: "{{ now().timestamp() | int }}"
    __rotate_secrets_components: [consul_tokens, gossip_key, certificates, ca, rabbitmq, redis, postgresql]
    # A host that is left out of these rotations would lose its connections to the others.
    __rotate_secrets_groups: {all: [all], ca: [all], gossip_key: [all], redis: [redis, redis_copier, agents, swarm_managers],
                              postgresql: [postgresql, agents, swarm_managers], rabbitmq: [rabbitmq, agents, flower, swarm_managers]}
    __rotate_secrets_left_out: >-
      {{ __rotate_secrets_groups[rotate_secrets_component] | default([]) | select('in', groups) | map('extract', groups) | flatten
         | difference(ansible_play_hosts_all) | sort }}
  tasks:
    - name: Validate rotate_secrets_component and rotate_secrets_before
      ansible.builtin.assert:
        that: item.holds
        quiet: true
        fail_msg: "{{ item.otherwise }}"
      loop:
        - setting: rotate_secrets_component
          holds: "{{ rotate_secrets_component in __rotate_secrets_components + ['all'] }}"
          otherwise: >-
            rotate_secrets_component is '{{ rotate_secrets_component }}'. Set it to all or to one of {{ __rotate_secrets_components | join(', ') }}. Nothing was
            changed.
        - setting: rotate_secrets_before
          holds: "{{ rotate_secrets_before | string is match('^[0-9]+$') and rotate_secrets_before | int <= now().timestamp() + 60 }}"
          otherwise: >-
            rotate_secrets_before is '{{ rotate_secrets_before }}'. Set it to a past Unix timestamp, such as the output of `date +%s`. Nothing was changed.
        - setting: --limit
          holds: "{{ __rotate_secrets_left_out | length == 0 }}"
          otherwise: --limit excludes {{ __rotate_secrets_left_out | join(', ') }}, which this rotation needs. Run it without --limit. Nothing was changed.
        - setting: --tags
          holds: "{{ ansible_run_tags | list == ['all'] }}"
          otherwise: A rotation needs every step. Run it without --tags. Nothing was changed.
      loop_control: {label: "{{ item.setting }}"}
      run_once: true # noqa: run-once[task] the same for all
    - name: Record the selected secrets and the time after which a secret counts as rotated
      ansible.builtin.set_fact:
        __rotate_what: >-
          {{ __rotate_secrets_components | difference(['certificates']) if rotate_secrets_component == 'all' else [rotate_secrets_component] }}
        __rotate_stores: "{{ ['rabbitmq', 'redis', 'postgresql'] | select('match', '' if rotate_secrets_component == 'all' else rotate_secrets_component) }}"
        __rotate_secrets_before: "{{ rotate_secrets_before | int }}"
      run_once: true # noqa: run-once[task] all hosts get the same moment
    - name: Group the hosts by the secrets to rotate
      ansible.builtin.group_by:
        key: "rotate_secrets_{{ item }}"
      loop: "{{ __rotate_what + (['passwords'] if __rotate_stores else []) }}"
      changed_when: false # a group in memory
    - name: Print how to resume an interrupted rotation
      ansible.builtin.debug:
        msg: >-
          Replacing tokens and certificates created before {{ '%Y-%m-%d %H:%M:%S' | strftime(__rotate_secrets_before | int) }}. If this run is interrupted, run
          it again with -e rotate_secrets_before={{ __rotate_secrets_before }} to skip the secrets that were already replaced.
      run_once: true # noqa: run-once[task] only says something
      when: __rotate_what | intersect(['consul_tokens', 'certificates', 'ca']) | length > 0

- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml

- name: Check the inventory and its new secrets
  ansible.builtin.import_playbook: preflight.yml
  vars: {__preflight_hosts: []}

- name: Check the stores' clients
  ansible.builtin.import_playbook: parts/rotate/check_clients.yml

- name: Create the new Consul management token
  ansible.builtin.import_playbook: parts/rotate/management_token.yml

- name: Rotate the gossip key
  ansible.builtin.import_playbook: parts/rotate/gossip_key.yml

- name: Rotate the host certificates
  ansible.builtin.import_playbook: parts/rotate/certificates.yml

- name: Rotate the Redis passwords
  ansible.builtin.import_playbook: parts/rotate/redis.yml

# Redis now accepts both passwords. A PostgreSQL or RabbitMQ user has only one password, so its clients try both.
- name: Give the agents and the workers the new passwords
  ansible.builtin.import_playbook: parts/rotate/clients.yml
  vars: {__rotate_keep_previous: true}

- name: Rotate the PostgreSQL passwords
  ansible.builtin.import_playbook: parts/rotate/postgresql.yml

- name: Rotate the RabbitMQ passwords
  ansible.builtin.import_playbook: parts/rotate/rabbitmq.yml

- name: Remove the old passwords from the agents and the workers
  ansible.builtin.import_playbook: parts/rotate/clients.yml
  vars: {__rotate_keep_previous: false}

# After the passwords, because it rewrites configuration files that hold both, such as Patroni's.
- name: Rotate the Consul tokens
  ansible.builtin.import_playbook: parts/rotate/consul_tokens.yml

# After the passwords, because its health checks and the new agents log in with the inventory's values.
- name: Rotate the CA
  ansible.builtin.import_playbook: parts/rotate/ca.yml

- name: Upload the new secrets and CA to the bucket, if the inventory has one
  ansible.builtin.import_playbook: parts/offsite/controller.yml

- name: Send a request through the agents that trust only the new CA
  ansible.builtin.import_playbook: smoke_test.yml
  vars:
    __smoke_test_wanted: "{{ 'ca' in __rotate_what and platform_smoke_test | default(gateway_api_key is defined) | bool }}"

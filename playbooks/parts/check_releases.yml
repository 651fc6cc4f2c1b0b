---
# Stops the run if a host's Debian release cannot work with its clusters, its data or the backups. Hosts that are down are not compared.
- name: Check the hosts' Debian releases
  # No host matches once the check has run, or if the caller checks only the inventory. hostvars is undefined before a run's first play.
  hosts: >-
    {{ [] if __preflight_hosts | default('all') == [] or (hostvars | default({})).values() | selectattr('__release_host', 'defined') | list
       else 'all' | sutazai.platform.existing_groups(groups) }}
  become: true
  gather_facts: false
  any_errors_fatal: false # an unreachable host would end the run. The last task fails all hosts
  tasks:
    - name: Read the Debian release and the versions of the data
      sutazai.platform.release_info: &paths
        postgresql_directory: "{{ __its.patroni_data_directory | default(__its.platform_postgresql_data_directory) | default(omit, true) }}"
        repository_directory: "{{ __its.pgbackrest_repository_directory | default(omit) }}"
        stanza: "{{ __its.pgbackrest_stanza | default(__its.platform_postgresql_scope) | default(omit) }}"
      vars: {__its: "{{ hostvars[inventory_hostname] }}"}
      register: __release_host
      ignore_unreachable: true

    - name: Read the Debian release of the members that --limit excludes
      sutazai.platform.release_info: *paths
      vars: {__its: "{{ hostvars[item] }}"}
      delegate_to: "{{ item }}"
      loop: "{{ ansible_play_hosts_all | sutazai.platform.release_peers(groups) if inventory_hostname == ansible_play_hosts[0] else [] }}"
      register: __release_peers
      ignore_unreachable: true # with run_once, an unreachable member would still end the run

    - name: Fail if a Debian release does not match the clusters, the data or the backups
      ansible.builtin.assert:
        that: __problems == ''
        fail_msg: "{{ __problems }}"
        quiet: true
      run_once: true # noqa: run-once[task] one result for all hosts
      vars:
        __brokers: "{{ groups['rabbitmq'] | default([]) }}"
        __peers: "{{ ansible_play_hosts_all | map('extract', hostvars) | map(attribute='__release_peers.results', default=[]) | flatten }}"
        __problems: >-
          {{ ansible_play_hosts_all | sutazai.platform.release_problems(
               groups=groups,
               results=dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, '__release_host')))
                       | combine(dict(__peers | map(attribute='item') | zip(__peers))),
               pinned=dict(__brokers | zip(__brokers | map('extract', hostvars) | map(attribute='rabbitmq_version', default=''))),
               backups=__offsite_versions.stdout | default('{}') | from_json,
               accepted=preflight_accept_mixed_releases | default([])) }}

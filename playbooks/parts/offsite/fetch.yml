---
# Downloads the backups of the stores __fetch_stores. The hosts of each store that can be restored join the group offsite_fetched_<store>,
# and get the time of the downloaded backups in __fetch_times.
- name: Download backups from the bucket
  hosts: all
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  vars_files: [vars/pgbackrest.yml]
  vars:
    __groups: {consul: consul_servers, rabbitmq: rabbitmq, redis: redis, postgresql: backup, chroma: chroma, neo4j: neo4j}
    __skipped: "{{ (restore_skip | default('')).split(',') }}"
    __stores: "{{ __fetch_stores | default([]) | reject('in', __skipped) | list }}"
    __here: "{{ __groups | dict2items | selectattr('key', 'in', __stores) | selectattr('value', 'in', group_names) | map(attribute='key') | list }}"
    __results: >-
      {{ ansible_play_hosts | map('extract', hostvars) | map(attribute='__offsite_fetch', default={}) | map(attribute='stdout', default='{}')
         | map('from_json') | list }}
    # Each Chroma host has its own shard, and each pgBackRest repository is replaced, so those hosts need a download of their own.
    __backups: >-
      {{ ([__offsite_fetch.stdout | from_json] if item in ['chroma', 'postgresql'] else __results) | map(attribute=item, default={}) | select | list }}
  tasks:
    - name: Install restic on the hosts of the stores
      ansible.builtin.include_role:
        name: sutazai.platform.offsite
        tasks_from: install
      when: __here | length > 0

    - name: Download this host's backups
      ansible.builtin.include_role:
        name: sutazai.platform.offsite
        tasks_from: fetch
      vars:
        offsite_stores: "{{ __here }}"
        offsite_fetch_stage: true
        offsite_fetch_until: "{{ restore_from | default('') }}"
        offsite_fetch_skip: "{{ restore_skip | default('') }}"

    - name: Fail if the bucket has no backup of a store
      ansible.builtin.assert:
        that: __backups | length > 0
        fail_msg: >-
          The bucket has no backup of {{ item }} for {{ inventory_hostname }}. The hosts must have the same names as the hosts that took the
          backups. To continue without this store, add -e restore_skip={{ item }}.
        quiet: true
      loop: "{{ __here }}"

    - name: Record the time of each store's newest downloaded backup
      ansible.builtin.set_fact:
        __fetch_times: "{{ __fetch_times | default({}) | combine({item: __backups | map(attribute='time') | max}) }}"
      loop: "{{ __here }}"

    # The role redis rejects backups without keys, which must not stop the restore of the other stores.
    - name: Group the hosts by the stores to restore
      ansible.builtin.group_by:
        key: "offsite_fetched_{{ item }}"
      changed_when: false # a group in memory
      loop: "{{ __here }}"
      when: item != 'redis' or restore_component == 'redis' or __backups | map(attribute='about.key_count') | sum > 0

    - name: Print the time up to which each store is restored
      ansible.builtin.debug:
        msg: "{{ __fetch_times }}"
      when: __here | length > 0

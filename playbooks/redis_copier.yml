---
# Runs one step of a Redis migration, after cache.yml has started the copier. docs/migrate/stores.md#redis explains the order.
#   -e redis_copier_step=compare                          compare the keys on both sides
#   -e redis_copier_step=switch                           switch writes to the new cluster, and keep the old server up to date
#   -e redis_copier_step=switch -e redis_copier_side=old  roll back to the old server without losing writes
#   -e redis_copier_step=accept                           continue although the inactive side took writes, which remain in a file
#   -e redis_copier_step=end                              stop copying. A rollback is no longer possible
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml

- name: Run one step of the Redis migration
  hosts: "{{ groups['redis_copier'] | default([]) }}"
  become: true
  gather_facts: false
  tasks:
    - name: Validate redis_copier_step
      ansible.builtin.assert:
        that: redis_copier_step | default('') in ['compare', 'switch', 'accept', 'end']
        quiet: true
        fail_msg: >-
          redis_copier_step is {{ redis_copier_step | default('not set') }}. Set it to compare, switch, accept or end, for example with
          -e redis_copier_step=compare.

    - name: Compare the old Redis server with the new cluster
      ansible.builtin.include_role:
        name: sutazai.platform.redis_copier
        tasks_from: compare
      when: redis_copier_step == 'compare'

    - name: Switch Redis writes between the old server and the new cluster
      ansible.builtin.include_role:
        name: sutazai.platform.redis_copier
        tasks_from: switch
      when: redis_copier_step == 'switch'

    - name: Accept the writes that only the inactive side has
      ansible.builtin.include_role:
        name: sutazai.platform.redis_copier
        tasks_from: accept
      when: redis_copier_step == 'accept'

    - name: Stop copying Redis keys
      ansible.builtin.include_role:
        name: sutazai.platform.redis_copier
        tasks_from: end
      when: redis_copier_step == 'end'

---
# On the copier's host, by the role redis_copier, which knows both sides. The copier itself goes on when a step before the switch is undone.
- name: Check step {{ migration_step.id }}
  ansible.builtin.include_tasks: check.yml

- name: Run or roll back step {{ migration_step.id }}
  ansible.builtin.include_role:
    name: sutazai.platform.redis_copier
    tasks_from: "{{ {'copy': 'verify'}[migration_step.name] | default(migration_step.name) }}"
    apply:
      delegate_to: "{{ __migration_copier }}"
  vars:
    redis_copier_side: "{{ 'old' if __migration_back else 'new' }}"
    redis_copier_hold_seconds: "{{ hostvars[__migration_copier].redis_copier_hold_seconds | default(2) }}"
    redis_copier_patience_seconds: "{{ hostvars[__migration_copier].redis_copier_patience_seconds | default(3600) }}"
    redis_copier_wait_seconds: "{{ hostvars[__migration_copier].redis_copier_wait_seconds | default(600) }}"
  when: migration_step.name == 'switch' or not __migration_back

- name: Record the result of the Redis step
  ansible.builtin.set_fact:
    __migration_result:
      done: true
      says: >-
        {{ [__migration_redis_still_copies] if __migration_back and migration_step.name == 'copy'
           else [] if __migration_back or ansible_check_mode else [__migration_redis_says[migration_step.name]] }}
      evidence: "{{ __migration_redis_found if not __migration_back else {} }}"
  vars:
    __migration_redis_found: "{{ redis_copier_result | default({}) if migration_step.name != 'copy' else {} }}"
    __migration_redis_still_copies: >-
      The Redis copier keeps running, and the new Redis keeps its copy and its fence. To stop copying, run
      `systemctl disable --now sutazai-redis-copier` on {{ __migration_copier }}, and the same for sutazai-redis-replica if it exists.
    __migration_redis_says:
      copy: Keys are copied to the new Redis as they change.
      compare: >-
        Compared {{ __migration_redis_found.compared | default(0) }} keys and found no difference.
        {{ __migration_redis_found.changing | default([]) | length }} of them changed too often to be compared, and are compared in the write pause.
      end: Reverse replication to the old Redis server has stopped.
      switch: "Clients write to the new Redis. Writes were paused for {{ __migration_redis_found.held_seconds | default(0) }} s."

---
- name: Read the plan
  ansible.builtin.import_tasks: plan.yml

# The sentinels may still be replacing a master that has just failed.
- name: Check the applications' Redis on the other hosts
  block:
    - name: Wait until each application's Redis is available without {{ application_redis_spared_member }}
      sutazai.platform.redis_sentinel_info:
      module_defaults:
        sutazai.platform.redis_sentinel_info: "{{ __application_redis_login }}"
      loop: "{{ __application_redis_names }}"
      register: __application_redis_spare
      until:
        - __application_redis_spare.masters == [__application_redis_spare.master]
        - __application_redis_spare.unavailable_members | list is subset([application_redis_spared_member])
      retries: "{{ [application_redis_verify_wait_seconds | int // 2, 1] | max }}"
      delay: 2
  rescue:
    - name: Report the applications whose Redis is unavailable
      ansible.builtin.fail:
        msg: >-
          The Redis of {{ __application_redis_spare.results | select('failed') | map(attribute='item') | join(', ') }} is not fully available without
          {{ application_redis_spared_member }}. Start its servers and sentinels on the other hosts. If several hosts are lost, run sutazai.platform.recover.

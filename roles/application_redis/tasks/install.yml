---
- name: Install the Redis programs and create their user
  sutazai.platform.packages:
    name: [redis-tools, python3-redis]
    user:
      name: "{{ __application_redis_user }}"
      home: "{{ __application_redis_lib }}"

- name: Enable memory overcommit for Redis snapshots
  sutazai.platform.files:
    files:
      - path: /etc/sysctl.d/60-application-redis.conf
        content: vm.overcommit_memory=1
        validate: /sbin/sysctl -p %s # applies the value
  when: >-
    ansible_facts['virtualization_role'] | default('') != 'guest'
    or ansible_facts['virtualization_type'] | default('') not in __application_redis_containers

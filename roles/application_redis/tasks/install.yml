---
- name: Install the Redis programs
  sutazai.platform.packages:
    name: [redis-tools, python3-redis]

- name: Create the user of the applications' Redis servers
  ansible.builtin.user:
    name: "{{ __application_redis_user }}"
    system: true
    home: "{{ __application_redis_lib }}"
    create_home: false
    shell: /usr/sbin/nologin

- name: Enable memory overcommit for Redis snapshots
  ansible.posix.sysctl:
    name: vm.overcommit_memory
    value: "1"
    sysctl_file: /etc/sysctl.d/60-application-redis.conf
    sysctl_set: true
  when: >-
    ansible_facts['virtualization_role'] | default('') != 'guest'
    or ansible_facts['virtualization_type'] | default('') not in __application_redis_containers

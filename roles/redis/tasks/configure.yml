---
- name: Enable memory overcommit for Redis snapshots
  sutazai.platform.files:
    files:
      - path: /etc/sysctl.d/60-redis.conf
        content: vm.overcommit_memory=1
        validate: /sbin/sysctl -p %s # applies the value
  when: ansible_facts['virtualization_role'] | default('') != 'guest' or ansible_facts['virtualization_type'] | default('') not in __redis_containers

# The users come last: with them the unit may start.
- name: Write the Redis configuration and ACL users
  sutazai.platform.files:
    files: >-
      {{ (__redis_sentinel_programs + __redis_sentinel_login_files + __redis_sentinel_user_files if redis_mode == 'sentinel' else [])
         + __redis_files + (__redis_cluster_files if redis_mode == 'cluster' else []) + __redis_replication_files + __redis_user_files }}
  vars:
    __redis_sentinel_programs:
      - {path: /usr/local/lib/sutazai, state: directory, mode: "0755"}
      - {path: "{{ __redis_sentinel_directory }}", state: directory, owner: "{{ __redis_user }}", group: "{{ __redis_group }}", mode: "0750"}
      - path: "{{ __redis_start_script }}"
        content: "{{ lookup('sutazai.platform.template', 'redis-start.sh.j2') }}"
        mode: "0755"
      - path: "{{ __redis_sentinel_start_script }}"
        content: "{{ lookup('sutazai.platform.template', 'sentinel-start.sh.j2') }}"
        mode: "0755"
      - path: "{{ __redis_sentinel_reload_script }}"
        content: "{{ lookup('sutazai.platform.template', 'sentinel-reload.sh.j2') }}"
        mode: "0755"
      - path: "{{ __redis_sentinel_renew_script }}"
        content: "{{ lookup('sutazai.platform.template', 'sentinel-renew.sh.j2') }}"
        mode: "0755"
      - path: "{{ __redis_role_script }}.py"
        content: "{{ lookup('ansible.builtin.file', 'redis_role.py') }}"
      - path: "{{ __redis_role_settings_file }}"
        content: "{{ __redis_role_settings | to_nice_json }}"
        owner: "{{ __redis_user }}"
        mode: "0600"
      - path: "/etc/systemd/system/{{ __redis_role_unit }}.service"
        content: "{{ lookup('sutazai.platform.template', 'redis-role.service.j2') }}"
  no_log: true

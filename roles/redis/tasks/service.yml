---
# A node that no other knows may be restarted at once; a member's restart is a matter of tasks/restart.yml.
- name: Start Redis
  sutazai.platform.clustered_service:
    name: "{{ __redis_unit }}"
    restart_paths:
      - "{{ __redis_configuration }}"
      - "/etc/systemd/system/{{ __redis_unit }}.service.d/sutazai.conf"
    reload_paths: ["{{ __redis_acl_file }}", "{{ __redis_replication_file }}"]
    on_stale: "{{ 'report' if __redis_host.cluster_member or __redis_host.replication_member else 'restart' }}"
  register: __redis_service

- name: Start Redis Sentinel
  ansible.builtin.include_tasks: sentinel/service.yml
  when: redis_mode == 'sentinel'

# After the reloads: until then the running Redis may know only the older password, which is still in this file.
- name: Save the Redis admin password for later reloads, and remove obsolete files
  sutazai.platform.files:
    files: "{{ __redis_credentials_files + (__redis_obsolete_files if redis_mode == 'sentinel' else []) }}"
  vars:
    __redis_obsolete_files: # the socket-activated health check of earlier releases
      - {path: "/etc/systemd/system/sockets.target.wants/{{ __redis_role_unit }}.socket", state: absent}
      - {path: "/etc/systemd/system/{{ __redis_role_unit }}.socket", state: absent}
      - {path: "/etc/systemd/system/{{ __redis_role_unit }}@.service", state: absent}
      - {path: "{{ __redis_role_script }}", state: absent}
  no_log: true

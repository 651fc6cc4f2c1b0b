---
# A sentinel that watches nothing may be restarted at once. One that does has its turn with the server beside it, in tasks/restart.yml.
# Changed passwords it gets at once, as the servers have done.
- name: Start Redis Sentinel and the master health check
  sutazai.platform.clustered_service:
    name: "{{ __redis_sentinel_unit }}"
    restart_paths:
      - "{{ __redis_sentinel_configuration }}"
      - "{{ __redis_sentinel_master_configuration }}"
      - "/etc/systemd/system/{{ __redis_sentinel_unit }}.service.d/sutazai.conf"
    reload_paths: ["{{ __redis_sentinel_acl_file }}", "{{ __redis_sentinel_credentials_file }}"]
    on_stale: "{{ 'report' if __redis_host.sentinel_member else 'restart' }}"
    units:
      - name: "{{ __redis_role_unit }}"
        restart_paths: ["{{ __redis_role_script }}.py", "/etc/systemd/system/{{ __redis_role_unit }}.service"]
        on_stale: restart
  register: __redis_sentinel_service

---
- name: Start or restart the registrar
  sutazai.platform.clustered_service:
    name: sutazai-registrar
    restart_paths: "{{ __registrar_restart_paths }}"
    on_stale: restart # its registrations stay in Consul meanwhile

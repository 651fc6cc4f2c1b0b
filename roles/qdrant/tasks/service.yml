---
- name: Start and enable Qdrant
  sutazai.platform.clustered_service:
    name: qdrant
    restart_paths: "{{ [__qdrant_binary, __qdrant_settings_file, __qdrant_unit] + __qdrant_tls_files }}"
  register: __qdrant_service

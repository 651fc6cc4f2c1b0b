---
- name: Check whether the certificates changed after Qdrant started
  sutazai.platform.clustered_service:
    name: qdrant
    restart_paths: "{{ __qdrant_tls_files }}"
  check_mode: true # a stopped node stays stopped
  changed_when: false # read-only
  register: __qdrant_certificates

- name: Restart Qdrant to load the certificates
  ansible.builtin.include_tasks: restart.yml
  when: __qdrant_certificates.restart_needed

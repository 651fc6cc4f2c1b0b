---
__victorialogs_user: victorialogs
__victorialogs_binary: /usr/local/bin/victoria-logs
__victorialogs_unit: /etc/systemd/system/victorialogs.service
__victorialogs_guard: sutazai-guard-victorialogs
__victorialogs_architecture: "{{ {'aarch64': 'arm64'}.get(ansible_facts['architecture'] | default('x86_64'), 'amd64') }}"
__victorialogs_host: "{{ '[' ~ victorialogs_address ~ ']' if ':' in victorialogs_address else victorialogs_address }}"
__victorialogs_query_url: "https://{{ __victorialogs_host }}:{{ victorialogs_port }}/select/logsql/query?query=_time:1m&limit=1"
__victorialogs_local_port: 19428
__victorialogs_files:
  - {path: "{{ victorialogs_data_directory }}", state: directory, owner: "{{ __victorialogs_user }}", group: "{{ __victorialogs_user }}", mode: "0750"}
  - {path: "{{ __victorialogs_unit }}", content: "{{ lookup('sutazai.platform.template', 'victorialogs.service.j2') }}"}
__victorialogs_release_url: "https://github.com/VictoriaMetrics/VictoriaLogs/releases/download/v{{ victorialogs_version }}"
# Read on first use if victorialogs_artifact_sha256 is empty.
__victorialogs_checksum_url: >-
  {{ __victorialogs_release_url }}/victoria-logs-linux-{{ __victorialogs_architecture }}-v{{ victorialogs_version }}_checksums.txt
__victorialogs_checksums:
  victoria-logs-linux-amd64-v1.52.0.tar.gz: d14f585144b8d6813f15e11f0041f487e15e10e5f5e5a31be0311367e93d3494
  victoria-logs-linux-arm64-v1.52.0.tar.gz: 91338c3e5e3d743a862c0a8665bf80862f639dbd4de6f6ff19ada7df5e9acf45
# 0 if no percentage is set, or if the facts do not list the file system, as in a container.
__victorialogs_budget_bytes: >-
  {{ (ansible_facts['mounts'] | default([]) | sutazai.platform.file_system_bytes(victorialogs_data_directory))
     * victorialogs_retention_max_disk_percent | int // 100 }}
__victorialogs_max_bytes: "{{ [victorialogs_retention_max_bytes | int, __victorialogs_budget_bytes | int or victorialogs_retention_max_bytes | int] | min }}"

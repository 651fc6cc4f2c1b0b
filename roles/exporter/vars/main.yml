---
__exporter_listen: "{{ '[' ~ exporter_address ~ ']' if ':' in exporter_address else exporter_address }}:{{ exporter_port }}"
__exporter_program: "{{ __exporter_known[exporter_of] }}"
__exporter_unit: "{{ __exporter_program.package }}"
__exporter_drop_in: "/etc/systemd/system/{{ __exporter_unit }}.service.d/sutazai.conf"
# `shows` is in what it answers when it can read what it measures.
__exporter_known:
  host:
    package: prometheus-node-exporter
    port: 9100
    settings_file: /etc/prometheus-exporter.yml
    settings: "{{ {'tls_server_config': __exporter_tls} | to_nice_yaml(indent=2) }}"
    shows: node_memory_MemAvailable_bytes
    # Without what nobody looks at: by default it costs ten times as much.
    arguments: >-
      --web.listen-address={{ __exporter_listen }} --web.config.file={{ __exporter_program.settings_file }}
      --collector.disable-defaults {% for name in __exporter_collectors %} --collector.{{ name }}{% endfor %}{{ __exporter_textfile }}
      --collector.filesystem.mount-points-exclude={{ __exporter_ignored_mounts }}
      --collector.systemd.enable-restarts-metrics --collector.systemd.unit-include=({{ __exporter_watched_units | join('|') }})[.]service
  redis:
    package: prometheus-redis-exporter
    port: 9121
    settings_file: /etc/prometheus-redis-exporter.json
    # By its address; later versions have the user's name in it.
    settings: >-
      {{ {exporter_url: exporter_password, exporter_url | replace('://', '://' ~ exporter_user ~ '@'): exporter_password} | to_nice_json }}
    shows: redis_up 1
    arguments: >-
      -web.listen-address={{ __exporter_listen }} -tls-server-cert-file={{ exporter_tls_cert_file }}
      -tls-server-key-file={{ exporter_tls_key_file }} -tls-server-ca-cert-file={{ exporter_tls_ca_file }}
      -redis.addr={{ exporter_url }} -redis.user={{ exporter_user }} -redis.password-file={{ __exporter_program.settings_file }}
      -tls-ca-cert-file={{ exporter_tls_ca_file }} -tls-client-cert-file={{ exporter_tls_cert_file }} -tls-client-key-file={{ exporter_tls_key_file }}
__exporter_collectors: [cpu, diskstats, filefd, filesystem, loadavg, meminfo, netdev, pressure, stat, systemd, time, timex, uname, vmstat]
# Debian's default also excludes /mnt and /media, where data disks are often mounted. systemd reads $$ as $.
__exporter_ignored_mounts: ^/(dev|proc|run|sys|var/lib/docker/.+|var/lib/containers/storage/.+)($$|/)
# The role offsite writes its metrics to this directory.
__exporter_textfile: >-
  {{ ' --collector.textfile --collector.textfile.directory=/var/lib/sutazai-metrics' if platform_backup_bucket | default('') else '' }}
# What a timer starts, and daemons that nobody can ask. Each further unit makes this dearer.
__exporter_watched_units: [".*backup.*", consul-snapshot, patroni-partitions, "pgbackrest.*", "sutazai.*", "celery-worker@.*", keepalived]
__exporter_files:
  - {path: "{{ __exporter_program.settings_file }}", content: "{{ __exporter_program.settings }}", group: prometheus, mode: "0640"}
__exporter_tls:
  cert_file: "{{ exporter_tls_cert_file }}"
  key_file: "{{ exporter_tls_key_file }}"
  client_ca_file: "{{ exporter_tls_ca_file }}"
  client_auth_type: RequireAndVerifyClientCert

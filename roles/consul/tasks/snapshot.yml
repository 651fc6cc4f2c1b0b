---
- name: Write the Consul snapshot token file
  sutazai.platform.files:
    files:
      - path: "{{ __consul_configuration }}/snapshot.token"
        content: "{{ __consul_cluster.tokens.snapshot.secret_id }}"
        group: consul
        mode: "0640"
  no_log: true

- name: Install the Consul snapshot timer
  ansible.builtin.include_role:
    name: sutazai.platform.backups
  vars:
    backups_name: consul
    backups_title: Consul
    backups_unit: consul-snapshot
    backups_after: consul.service
    backups_user: consul
    backups_directory: "{{ __consul_backup_directory }}"
    backups_arguments: ["{{ __consul_binary }}", "{{ __consul_url }}", "{{ __consul_configuration }}/snapshot.token"]
    backups_group: consul_servers
    backups_max_age_hours: "{{ consul_backup_max_age_hours }}"
    backups_keep: "{{ consul_snapshot_keep }}"
    backups_schedule: "{{ consul_snapshot_schedule }}"
    backups_random_delay_seconds: "{{ consul_snapshot_random_delay_seconds }}"

---
# Restores one component from a backup. If the component already has data, the run fails and describes that data. See docs/operate/backups.md.
#   -e restore_component=redis      required: consul, rabbitmq, redis, postgresql, chroma, neo4j or applications
#   -e restore_replace_data=true    overwrite the existing data
#   -e restore_from=...             the backup to restore; by default the newest. The role's <role>_restore_from describes the values
# Stop Redis clients first, because keys are missing during the restore. RabbitMQ backups contain definitions, not messages.
# After restoring Consul, run site.yml to create tokens for services that are newer than the snapshot.
# PostgreSQL has its own options in place of restore_from:
#   -e restore_target_time='2026-11-24 14:30:00+00:00'    point-in-time recovery; by default all archived WAL is replayed
#   -e restore_set=LABEL -e restore_target_timeline=N     the backup to start from, and the timeline to follow
#   -e restore_host=postgresql-2                          the member to restore on; by default the first. The others are cloned from it
#   -e restore_accept_data_loss=true                      restore although the WAL archive has a gap or ends too early
# The component applications restores one application. With --check, it lists the backups:
#   -e application=shop                       required
#   -e restore_without=redis,volumes/cache    parts to leave unchanged. `intact` restores only the local volumes of lost nodes
#   -e restore_host=agent-2                   the new host of local volumes whose node is down or lost
#   -e restore_accept_data_loss=true          restore although the current data cannot be saved
- name: Validate the restore options and the controller's keys
  ansible.builtin.import_playbook: parts/restore/options.yml

- name: Restore a component other than PostgreSQL
  ansible.builtin.import_playbook: parts/restore.yml
  vars:
    # A host pattern sees -e, but inventory variables only through hostvars.
    __restore_only: "{{ restore_component | default(hostvars['localhost'].restore_component) | default('') }}"

- name: Reissue the agents' tokens and verify Consul
  ansible.builtin.import_playbook: discovery.yml
  when: restore_component == 'consul'

- name: Restore PostgreSQL
  ansible.builtin.import_playbook: parts/restore/postgresql.yml
  when: restore_component == 'postgresql'

- name: Restore one application
  ansible.builtin.import_playbook: parts/restore/applications.yml

---
# Replaces the data of running stores with the newest backups in the bucket. rebuild.yml uses this playbook. See docs/operate/backups.md#set-up-a-bucket.
#   -e restore_replace_data=true          required
#   -e restore_component=chroma           required: rabbitmq, redis, postgresql, chroma, neo4j or all. Only rebuild.yml restores Consul
#   -e restore_component=applications     all applications, or one with -e application=shop. `all` leaves them out. See also restore.yml
#   -e restore_from=20261124T220000Z      ignore newer backups
#   -e restore_skip=neo4j,redis/node-1    stores not to restore, and repositories not to read
#   -e restore_accept_data_loss=true      restore PostgreSQL although its WAL in the bucket has a gap, or is older than the members' data
- name: Validate the options of the restore from the bucket
  ansible.builtin.import_playbook: parts/offsite/validate.yml
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__guard_recovery: true, __guard_defer: true}

# No store is stopped or changed until the backups of all stores are downloaded and valid.
- name: Download the backups
  ansible.builtin.import_playbook: parts/offsite/fetch.yml
  vars:
    __fetch_stores: "{{ ['rabbitmq', 'redis', 'postgresql', 'chroma', 'neo4j'] if restore_component == 'all' else [restore_component] }}"
- name: Validate the backups of the stores other than PostgreSQL
  ansible.builtin.import_playbook: parts/offsite/restore_stores.yml
  vars: {__restore_check_only: true}
- name: Validate the downloaded pgBackRest repositories
  ansible.builtin.import_playbook: parts/restore/postgresql_check.yml
  vars: {__restore_downloads: true}
  when: "'offsite_fetched_postgresql' in groups"

- name: Take the lock of any other run
  ansible.builtin.import_playbook: parts/take_lock.yml
  when: restore_component != 'applications' # their backups are checked later
- name: Stop PostgreSQL and replace its repositories
  ansible.builtin.import_playbook: parts/offsite/postgresql_stop.yml
- name: Restore PostgreSQL
  ansible.builtin.import_playbook: parts/restore/postgresql.yml
  vars: {pgbackrest_max_age_hours: 0, ansible_pipelining: true} # the backups are as old as the outage
  when: "'offsite_fetched_postgresql' in groups"
- name: Restore the other stores
  ansible.builtin.import_playbook: parts/offsite/restore_stores.yml

- name: Find the hosts of the applications' restore
  ansible.builtin.import_playbook: parts/backup/application_hosts.yml
  vars:
    __applications_group: applications_to_fetch
    __applications_wanted: "{{ restore_component == 'applications' }}"
- name: Restore the applications
  ansible.builtin.import_playbook: parts/offsite/applications.yml

# The newest local backups may be those of the empty stores, and must not be uploaded.
- name: Back up the restored stores other than PostgreSQL
  ansible.builtin.import_playbook: parts/backup.yml
  vars:
    __backup_only: "{{ restore_component }}"
- name: Back up the restored database
  ansible.builtin.import_playbook: parts/backup/postgresql.yml
  vars: {backup_type: full, ansible_pipelining: true}
  when: "'offsite_fetched_postgresql' in groups"
- name: Reset the database's users and settings to the inventory's values, and start the backup timers
  ansible.builtin.import_playbook: database.yml
  vars: {ansible_pipelining: true}
  when: "'offsite_fetched_postgresql' in groups"

- name: Upload the backups of the restored stores from now on
  ansible.builtin.import_playbook: offsite.yml
  vars:
    offsite_take_over: >-
      {{ (['consul', 'rabbitmq', 'redis', 'postgresql', 'chroma', 'neo4j'] if restore_component == 'all' else [restore_component])
         | reject('in', (restore_skip | default('')).split(',') + ['applications']) | join(',') }}

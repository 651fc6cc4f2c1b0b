---
# Debian's package makes a cluster "main" of its own and starts it, unless this says otherwise before it is installed.
# (Patroni's unit waits for config.yml, the last file written.)
- name: Prevent the Debian package from creating a default cluster
  sutazai.platform.files:
    files:
      - {path: /etc/postgresql-common, state: directory, mode: "0755"}
      - path: /etc/postgresql-common/createcluster.conf
        content: |
          # Managed by Ansible: the cluster is Patroni's.
          create_main_cluster = false
          start_conf = 'manual'

# pgBackRest comes along, configured or not: PostgreSQL gives up when its restore_command isn't found, and goes on when that fails.
- name: Install the PostgreSQL and Patroni packages
  sutazai.platform.packages:
    name: >-
      {{ __patroni_packages + (['pgbackrest'] if patroni_backup_stanza else []) + (['locales'] if __patroni_locale_to_make else [])
         + (__patroni_pgvector_packages if __patroni_agent_memory else []) }}

- name: Add the postgres user to the TLS key group
  ansible.builtin.user:
    name: postgres
    groups: ["{{ patroni_tls_group }}"]
    append: true
    system: true
    create_home: false
  when: not ansible_check_mode or __patroni_host.user_present

- name: Create the PostgreSQL data directory
  sutazai.platform.files:
    files: "{{ __patroni_data_directory_files }}"
  when: patroni_data_directory | length > 0 and not __patroni_host.data_present and (not ansible_check_mode or __patroni_host.user_present)

- name: Generate the database locale
  ansible.builtin.include_tasks: locale.yml
  when: __patroni_locale_to_make | length > 0

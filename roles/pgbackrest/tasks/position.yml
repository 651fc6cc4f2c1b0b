---
- name: Load the variables for this Debian release
  ansible.builtin.include_vars: "debian-{{ ansible_facts['distribution_major_version'] }}.yml"

- name: Read the last commit in this member's WAL
  sutazai.platform.postgresql_wal_position:
    data_directory: "{{ __pgbackrest_data_directory }}"
    superuser: "{{ pgbackrest_postgresql_superuser }}"
  register: __pgbackrest_wal

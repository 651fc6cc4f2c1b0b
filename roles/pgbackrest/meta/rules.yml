---
rules:
  - holds: "{{ __pgbackrest_is_repository or __pgbackrest_is_member }}"
    otherwise: >-
      {{ inventory_hostname }} is neither a member (pgbackrest_members, the group postgresql) nor a repository host (pgbackrest_repository_hosts,
      the group backup). Add the host to one of these groups, or do not apply the pgbackrest role to it.
  - holds: >-
      {{ pgbackrest_repository_hosts | unique | length > 1 or pgbackrest_repository_hosts | first not in pgbackrest_members
         or not pgbackrest_high_availability | bool }}
    otherwise: >-
      The only repository is on the database member {{ pgbackrest_repository_hosts | first }} (pgbackrest_repository_hosts, the group
      backup), so the loss of that host would lose every backup. Add a second host to the group backup. For a trial on one host, set
      platform_high_availability: false
  - holds: "{{ not __pgbackrest_is_both or not (pgbackrest_repository_directory ~ '/').startswith(__pgbackrest_data_directory.rstrip('/') ~ '/') }}"
    needs: facts
    otherwise: >-
      pgbackrest_repository_directory ({{ pgbackrest_repository_directory }}) is inside PostgreSQL's data directory
      ({{ __pgbackrest_data_directory }}), so a restore would delete the backups. Choose a directory outside it
  - holds: "{{ pgbackrest_full_schedule | length > 0 }}"
    otherwise: >-
      pgbackrest_full_schedule is empty. Without full backups, old backups never expire and the repository keeps growing. Set it to a systemd
      calendar expression, such as "Sun *-*-* 01:00".
  - holds: "{{ pgbackrest_retention_full | int >= 1 }}"
    otherwise: pgbackrest_retention_full is {{ pgbackrest_retention_full }}. Set it to at least 1.
  - holds: "{{ pgbackrest_retention_diff | int >= 1 }}"
    otherwise: pgbackrest_retention_diff is {{ pgbackrest_retention_diff }}. Set it to at least 1.
  - holds: "{{ pgbackrest_repository_directory is not match('/(home|root|run/user)(/|$)') }}"
    otherwise: >-
      pgbackrest_repository_directory must not be below /home, /root or /run/user, which systemd hides from the service,
      but is {{ pgbackrest_repository_directory }}.
  - holds: "{{ pgbackrest_postgresql_data_directory is not match('/(home|root|run/user)(/|$)') }}"
    otherwise: >-
      pgbackrest_postgresql_data_directory must not be below /home, /root or /run/user, which systemd hides from the service,
      but is {{ pgbackrest_postgresql_data_directory }}.
  - holds: "{{ 0 <= pgbackrest_max_disk_percent | int(-1) <= 80 }}"
    otherwise: pgbackrest_max_disk_percent must be between 0 and 80, but is {{ pgbackrest_max_disk_percent }}.

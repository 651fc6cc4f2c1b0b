---
__pgbackrest_configuration_directory: /etc/pgbackrest
__pgbackrest_configuration_file: "{{ __pgbackrest_configuration_directory }}/pgbackrest.conf"
__pgbackrest_drop_in: /etc/systemd/system/pgbackrest.service.d/sutazai.conf
__pgbackrest_socket_directory: /var/run/postgresql
__pgbackrest_data_directory: >-
  {{ pgbackrest_postgresql_data_directory or '/var/lib/postgresql/' ~ __pgbackrest_postgresql_version ~ '/' ~ pgbackrest_stanza }}
# Not in /tmp, where anybody could take the name first. The archive's queue is below the same directory.
__pgbackrest_spool_directory: /var/spool/pgbackrest
__pgbackrest_is_repository: "{{ inventory_hostname in pgbackrest_repository_hosts }}"
__pgbackrest_is_member: "{{ inventory_hostname in pgbackrest_members }}"
__pgbackrest_is_both: "{{ __pgbackrest_is_repository and __pgbackrest_is_member }}"
# The repository's configuration on a host that is also a member. Other hosts have only the default file.
__pgbackrest_local_repository_file: "{{ __pgbackrest_configuration_directory }}/local-repository.conf"
__pgbackrest_repository_config: "{{ __pgbackrest_local_repository_file if __pgbackrest_is_both else '' }}"
__pgbackrest_repository_command: >-
  {{ ['pgbackrest', '--stanza=' ~ pgbackrest_stanza] + (['--config=' ~ __pgbackrest_local_repository_file] if __pgbackrest_is_both else []) }}
# The repository's file comes first, because the member's file refers to it.
__pgbackrest_configuration_files: >-
  {%- set access = {'group': 'postgres', 'mode': '0640'} -%}
  {%- set default = dict(access, path=__pgbackrest_configuration_file, content=lookup('sutazai.platform.template', 'pgbackrest.conf.j2')) -%}
  {{ [dict(access, path=__pgbackrest_local_repository_file,
           content=lookup('sutazai.platform.template', 'pgbackrest.conf.j2', template_vars={'local_repository': true})), default]
     if __pgbackrest_is_both else [default, {'path': __pgbackrest_local_repository_file, 'state': 'absent'}] }}
__pgbackrest_number: "{{ pgbackrest_repository_hosts.index(inventory_hostname) + 1 if __pgbackrest_is_repository else 0 }}"
__pgbackrest_member_files: >-
  {%- set files = [] -%}
  {%- for host in pgbackrest_repository_hosts[1:] -%}
    {%- set _ = files.append({'path': __pgbackrest_configuration_directory ~ '/repository-' ~ (loop.index + 1) ~ '.conf',
      'content': lookup('sutazai.platform.template', 'repository.conf.j2', template_vars={'number': loop.index + 1})}) -%}
  {%- endfor -%}
  {{ files }}
# What the archive lacks since the newest backup, in a word.
__pgbackrest_gap_file: "{{ __pgbackrest_spool_directory }}/gap"
__pgbackrest_gap_unit: /etc/systemd/system/pgbackrest-gap
__pgbackrest_gap_program: /usr/local/lib/sutazai/pgbackrest-gap
__pgbackrest_backup_command: [/usr/bin/python3, -B, "{{ __pgbackrest_gap_program }}/repository_space.py", "{{ pgbackrest_stanza }}"]
__pgbackrest_space_environment:
  SUTAZAI_REPOSITORY: "{{ pgbackrest_repository_directory }}"
  SUTAZAI_BACKUP_RESERVE_BYTES: "{{ pgbackrest_reserve_bytes | int }}"
  SUTAZAI_BACKUP_MAX_DISK_PERCENT: "{{ pgbackrest_max_disk_percent | int }}"

__pgbackrest_schedules:
  full: "{{ pgbackrest_full_schedule }}"
  diff: "{{ pgbackrest_diff_schedule }}"
  incr: "{{ pgbackrest_incr_schedule }}"
__pgbackrest_scheduled: "{{ __pgbackrest_schedules | dict2items | selectattr('value') | map(attribute='key') | list if __pgbackrest_is_repository else [] }}"
__pgbackrest_unscheduled: "{{ __pgbackrest_schedules | reject('in', __pgbackrest_scheduled) | list }}"

__pgbackrest_timer: /etc/systemd/system/pgbackrest-backup
# Timers that this host must not have, and those of them that install.yml has found.
__pgbackrest_unwanted_timers: >-
  {{ __pgbackrest_unscheduled | map('regex_replace', '^', __pgbackrest_timer ~ '-') | map('regex_replace', '$', '.timer') | list
     + ([] if __pgbackrest_is_repository else [__pgbackrest_gap_unit ~ '.timer']) }}
__pgbackrest_obsolete_timers: "{{ __pgbackrest_unwanted_timers | select('in', __pgbackrest_before.found_paths) | list }}"
__pgbackrest_timer_files: >-
  {%- set files = [] -%}
  {%- for type in __pgbackrest_scheduled -%}
    {%- set _ = files.append({'path': __pgbackrest_timer ~ '-' ~ type ~ '.timer',
      'content': lookup('sutazai.platform.template', 'backup.timer.j2', template_vars={'type': type})}) -%}
  {%- endfor -%}
  {{ files }}
__pgbackrest_repository_files:
  - {path: "{{ pgbackrest_repository_directory }}", state: directory, owner: postgres, group: postgres, mode: "0750"}
  # The role exporter reports the age of the newest backup. Only a complete backup has a manifest.
  - {path: /etc/sutazai/metrics.d, state: directory, mode: "0755"}
  - path: /etc/sutazai/metrics.d/postgresql-backup.json
    content: >-
      {{ {'kind': 'backup', 'component': 'postgresql', 'group': 'backup', 'max_age_seconds': pgbackrest_max_age_hours | int * 3600,
          'pattern': pgbackrest_repository_directory ~ '/backup/' ~ pgbackrest_stanza ~ '/2*/backup.manifest'} | to_json }}
  - path: "{{ __pgbackrest_timer }}@.service"
    content: "{{ lookup('sutazai.platform.template', 'backup.service.j2') }}"
  - {path: "{{ __pgbackrest_gap_program | dirname }}", state: directory, mode: "0755"}
  - {path: "{{ __pgbackrest_gap_program }}", state: directory, mode: "0755"}
  - path: "{{ __pgbackrest_gap_program }}/pgbackrest.py"
    content: "{{ lookup('ansible.builtin.file', role_path ~ '/../../plugins/module_utils/postgresql/pgbackrest.py') }}"
  - path: "{{ __pgbackrest_gap_program }}/backup_files.py"
    content: "{{ lookup('ansible.builtin.file', role_path ~ '/../../plugins/module_utils/common/backup_files.py') }}"
  - path: "{{ __pgbackrest_gap_program }}/repository_space.py"
    content: "{{ lookup('ansible.builtin.file', 'repository_space.py') }}"
  - path: "{{ __pgbackrest_gap_program }}/close-gap"
    content: "{{ lookup('ansible.builtin.file', 'close-gap') }}"
  - path: "{{ __pgbackrest_gap_unit }}.service"
    content: "{{ lookup('sutazai.platform.template', 'gap.service.j2') }}"
  - path: "{{ __pgbackrest_gap_unit }}.timer"
    content: "{{ lookup('sutazai.platform.template', 'gap.timer.j2') }}"

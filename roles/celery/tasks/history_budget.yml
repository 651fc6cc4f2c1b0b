---
# Facts cannot provide this: other hosts' facts are missing with --limit. A new host has no data directory yet.
- name: Read the disk size of each database host
  ansible.builtin.shell: |
    directory={{ (hostvars[item].patroni_data_directory | default(hostvars[item].platform_postgresql_data_directory) | default('', true)
                  or '/var/lib/postgresql') | quote }}
    until [ -d "$directory" ]; do directory=$(dirname "$directory"); done
    echo $(($(stat --file-system --format='%b * %S' "$directory")))
  loop: "{{ groups['postgresql'] | default([]) | reject('in', groups['platform_down'] | default([])) | list }}"
  delegate_to: "{{ item }}"
  any_errors_fatal: false # otherwise, and with run_once, an unreachable host ends the play
  register: __celery_database_disks
  changed_when: false
  check_mode: false # it only reads
  ignore_unreachable: true # a host that is down must not block the workers, and can only raise the budget
  when: celery_history_max_disk_percent | int > 0

---
# The options of a PostgreSQL restore, as variables of the role pgbackrest.
pgbackrest_restore_target_time: "{{ restore_target_time | default('') }}"
pgbackrest_restore_set: "{{ restore_set | default('') }}"
pgbackrest_restore_target_timeline: "{{ restore_target_timeline | default('latest') | string }}"
pgbackrest_restore_accept_data_loss: "{{ restore_accept_data_loss | default(false) }}"
# restore_from selects an older state of the bucket, so the members are expected to have newer data.
pgbackrest_restore_positions: >-
  {{ {} if restore_from | default('')
     else dict(groups['postgresql'] | zip(groups['postgresql'] | map('extract', hostvars, ['__pgbackrest_wal', 'position']))) }}
__restore_host: "{{ restore_host | default(groups['postgresql'] | first) }}"

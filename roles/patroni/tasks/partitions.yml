---
# On every member, as each may become the leader; where it isn't, there is nothing to do. With the code of the module that makes the
# tables, so that both mean the same by a rule.
- name: Install the partition maintenance script and start its timer
  sutazai.platform.clustered_service:
    name: patroni-partitions.timer
    files: "{{ __patroni_partition_files }}"

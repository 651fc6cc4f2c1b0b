---
rules:
  - holds: "{{ glusterfs_members | unique | length == 3 }}"
    otherwise: glusterfs_members must have exactly 3 hosts, but is {{ glusterfs_members | join(', ') }}. Correct the group volumes.
  - holds: "{{ glusterfs_data_directory is match('(?!/srv/sutazai-volumes(/|$))(/[A-Za-z0-9_][A-Za-z0-9_.-]*){2,}$') }}"
    otherwise: >-
      glusterfs_data_directory must be a directory of its own outside /srv/sutazai-volumes, such as /data/volumes, but is {{ glusterfs_data_directory }}.
      Use only letters, digits, dots, hyphens and underscores.
  - holds: "{{ 5 <= glusterfs_ping_timeout_seconds | int <= 300 }}"
    otherwise: glusterfs_ping_timeout_seconds must be between 5 and 300, but is {{ glusterfs_ping_timeout_seconds }}.
  - holds: "{{ 1 <= glusterfs_reserve_percent | int <= 90 }}"
    otherwise: glusterfs_reserve_percent must be between 1 and 90, but is {{ glusterfs_reserve_percent }}.
  - holds: "{{ ansible_facts['distribution_major_version'] | int >= 13 }}"
    needs: facts
    otherwise: >-
      The group volumes needs Debian 13 on its hosts and on all Swarm nodes, because Debian 12's GlusterFS cannot reload its configuration.
      Upgrade {{ inventory_hostname }}, or empty that group.

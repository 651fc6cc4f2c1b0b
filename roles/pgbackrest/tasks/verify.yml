---
- name: Load the variables for this Debian release
  ansible.builtin.include_vars: "debian-{{ ansible_facts['distribution_major_version'] }}.yml"

# From a repository host its archive is tried too: the leader is made to begin a new segment, and its arrival awaited.
- name: Query the backups and test WAL archiving
  sutazai.platform.pgbackrest_info:
    stanza: "{{ pgbackrest_stanza }}"
    config: "{{ __pgbackrest_repository_config }}"
    max_age_hours: "{{ pgbackrest_max_age_hours if __pgbackrest_is_repository else 0 }}"
    check: "{{ __pgbackrest_is_repository }}"
  register: __pgbackrest_health
  throttle: 1 # with two checks at once, one can find no WAL left to switch, and waits for a segment that stays open

# In check mode on fresh hosts there is nothing to judge. That a first backup is being taken, its host alone knows.
- name: Fail if the backups or WAL archiving are unhealthy
  ansible.builtin.assert:
    that: __pgbackrest_health.healthy if __pgbackrest_is_repository else __pgbackrest_health.answers
    fail_msg: "{{ __pgbackrest_health.problems | join('\n') }}"
    quiet: true
  when: not ansible_check_mode or __pgbackrest_health.stanza_exists

# A restore and a new replica use the member's configuration, which the tasks above don't read on a host that is both.
- name: Check that this member can read a repository
  sutazai.platform.pgbackrest_info:
    stanza: "{{ pgbackrest_stanza }}"
  register: __pgbackrest_member_health
  failed_when: __pgbackrest_member_health is failed or not __pgbackrest_member_health.answers
  when: __pgbackrest_is_both and __pgbackrest_health.stanza_exists and not ansible_check_mode

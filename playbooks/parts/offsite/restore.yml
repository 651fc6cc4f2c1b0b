---
# Restores the store __store from the backups that fetch.yml has downloaded. Backups of the new, empty store are newer, and so are ignored.
- name: Restore the downloaded backup
  ansible.builtin.import_playbook: ../restore.yml
  vars:
    __restore_only: "{{ __store | default('') if 'offsite_fetched_' ~ __store | default('') in groups else '' }}"
    __restore_time: "{{ __fetch_times[__store] }}" # not restore_from, which -e would override
    restore_replace_data: true

---
- name: Read the stores' versions from the bucket
  ansible.builtin.command:
    argv: ["{{ ansible_playbook_python }}", -Bm, sutazai_offsite.versions]
    chdir: "{{ role_path }}/../../programs"
    stdin: "{{ __offsite_connection | combine(__settings) | to_json }}"
  vars:
    __settings:
      password: "{{ offsite_password | string }}"
      stanza: "{{ offsite_postgresql_stanza }}"
      members: {postgresql: "{{ __offsite_members.postgresql }}", redis: "{{ __offsite_members.redis }}"}
      until: "{{ offsite_fetch_until }}"
      skip: "{{ offsite_fetch_skip }}"
  delegate_to: localhost
  become: false
  register: __offsite_versions
  changed_when: false # only reads
  check_mode: false
  failed_when: __offsite_versions.rc | default(-1) not in [0, 1] # the next task prints the reason, which no_log would hide
  no_log: true

- name: Fail if the bucket's backups cannot be read
  ansible.builtin.assert:
    that: __offsite_versions.rc == 0
    fail_msg: "{{ __offsite_versions.stderr }}"
    quiet: true

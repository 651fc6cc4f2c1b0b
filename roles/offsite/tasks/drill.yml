---
- name: Restore the backups into temporary servers
  ansible.builtin.command:
    argv: "{{ ['choom', '--adjust=1000', '--', __offsite_program, 'drill'] + __offsite_selected }}"
  register: __offsite_drill
  changed_when: false # only the drill's own results are written
  failed_when: not __offsite_drill.stdout | default('') # the caller reports the results of all hosts, and then fails
  when: __offsite_selected | length > 0 and not ansible_check_mode

---
- name: Upload the newest backups to the bucket
  ansible.builtin.command:
    argv: "{{ [__offsite_program, 'upload'] + __offsite_selected }}"
  register: __offsite_upload
  changed_when: __offsite_upload.stdout is search('"changed". true')
  when: __offsite_selected | length > 0

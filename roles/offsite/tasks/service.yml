---
- name: Install and start the upload and drill timers
  sutazai.platform.clustered_service:
    files: "{{ __offsite_unit_files }}"
    units:
      - name: sutazai-offsite-upload.timer
      - name: sutazai-offsite-drill.timer

# After the timers have started, so that the other stores are uploaded.
- name: Fail if the bucket has the backups of an earlier host
  ansible.builtin.assert:
    that: __held | length == 0
    fail_msg: >-
      {{ inventory_hostname }} uploads no backups of {{ __held | join(', ') }}, because the bucket has the backups of an earlier host with this name.
      If the current data is intact, run the playbook offsite with -e offsite_take_over={{ __held | join(',') }}, which lets the old backups expire.
      To replace the current data with those backups instead, run the playbook restore_from_bucket.
    quiet: true
  vars:
    __held: "{{ __offsite_claim.stdout | from_json | dict2items | selectattr('value.claim', 'equalto', 'held') | map(attribute='key') | list }}"
  when: not ansible_check_mode and not __offsite_before_site | default(false) # a rebuild fails here only after it has installed everything

---
- name: Validate the off-site settings
  ansible.builtin.import_tasks: preflight.yml

# Every host can download the encrypted files, so the password must withstand guessing.
- name: Validate the password for the controller's files
  ansible.builtin.assert:
    that:
      - __offsite_controller_password | length >= 16
      - __offsite_controller_password != offsite_password | default('')
    fail_msg: >-
      The vault password encrypts the CA and the inventory in the bucket, but the password is missing, shorter than 16 characters or equal to
      offsite_password. Pass a longer password with --ask-vault-pass or --vault-password-file, or set offsite_controller_password.
    quiet: true

- name: Validate the state directory
  ansible.builtin.assert:
    that: offsite_controller_command == 'fetch' or offsite_state_directory | length > 0
    fail_msg: platform_state_directory is not set. Set it to the directory on the controller that has the CA.
    quiet: true

- name: "Run restic on the controller: {{ offsite_controller_command }}"
  ansible.builtin.command:
    argv:
      - "{{ ansible_playbook_python }}"
      - -Bm
      - sutazai_offsite
      - --settings=-
      - --take-over={{ offsite_take_over }}
      - --target={{ offsite_controller_target | expanduser | realpath }}
      - "{{ offsite_controller_command }}"
      - controller
    chdir: "{{ role_path }}/../../programs"
    stdin: "{{ __offsite_connection | combine(__offsite_controller_settings) | to_json }}"
  delegate_to: localhost
  become: false
  register: __offsite_controller
  changed_when: __offsite_controller.stdout | default('') is search('"changed". true')
  failed_when: __offsite_controller.rc | default(-1) not in [0, 1] # the next task prints the reason, which no_log would hide
  no_log: true
  when: not ansible_check_mode

- name: Fail if restic failed on the controller
  ansible.builtin.assert:
    that: __offsite_controller.rc == 0
    fail_msg: "{{ __offsite_controller.stderr }}"
    quiet: true
  when: not ansible_check_mode and offsite_controller_command != 'drill' # the drill's caller reports all results together

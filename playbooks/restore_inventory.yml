---
# The first step of a rebuild on a new controller: downloads the inventory and the state directory. See docs/operate/backups.md#set-up-a-bucket.
# Pass the vault password as usual, and the access key in the environment variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
#   -e platform_backup_bucket=URL    required
#   -e restore_directory=DIR         required: a new or empty directory
#   -e offsite_ca_file=FILE          for an S3 server with a private CA
#   -e offsite_region=NAME           if the region is not us-east-1
- name: Download the controller's files from the bucket
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Validate restore_directory
      ansible.builtin.assert:
        that: restore_directory | default('') | length > 0
        fail_msg: restore_directory is not set. Set it to a new or empty directory, for example with -e restore_directory=platform.
        quiet: true
    - name: Download the inventory and the state directory
      ansible.builtin.include_role:
        name: sutazai.platform.offsite
        tasks_from: controller
      vars:
        offsite_controller_command: fetch
        offsite_controller_target: "{{ restore_directory }}"
        offsite_access_key_id: "{{ lookup('ansible.builtin.env', 'AWS_ACCESS_KEY_ID') }}"
        offsite_secret_key: "{{ lookup('ansible.builtin.env', 'AWS_SECRET_ACCESS_KEY') }}"
    - name: Print the next step of the rebuild
      ansible.builtin.debug:
        msg: >-
          The inventory is in {{ restore_directory }}/inventory. Put the addresses of the new hosts into the inventory, and run the playbook rebuild.
      when: not ansible_check_mode

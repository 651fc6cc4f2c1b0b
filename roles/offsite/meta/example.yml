---
- name: Copy the backups of every host to a bucket
  hosts: all
  become: true
  vars:
    offsite_bucket: https://s3.example.com/backups/production
    offsite_access_key_id: "{{ vault_bucket_key_id }}"
    offsite_secret_key: "{{ vault_bucket_secret_key }}"
    offsite_password: "{{ vault_offsite_password }}"
  roles:
    - sutazai.platform.offsite

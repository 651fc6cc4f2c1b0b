---
# A host without stores, on which the role installs nothing. tests/e2e/offsite.py tests the role with a bucket.
platforms:
  - name: molecule-offsite-1
    groups: [prepare_base, converge]
provisioner:
  inventory:
    group_vars:
      converge:
        offsite_access_key_id: unused
        offsite_secret_key: "{{ inventory_hostname | hash('sha1') }}"
        offsite_password: "{{ inventory_hostname | hash('sha256') }}"

---
# The inventory sets platform_state_directory, where the controller pins the checksum of the download.
# Apply the roles base, pki and consul first. The inventory sets platform_address for each host.
- name: Install VictoriaLogs
  hosts: logs
  become: true
  vars:
    victorialogs_password: "{{ vault_victorialogs_password }}"
  roles:
    - sutazai.platform.victorialogs

---
- name: Set up the hosts, their certificates and their firewalls
  hosts: all
  become: true
  roles:
    - sutazai.platform.base
    - sutazai.platform.pki
    - sutazai.platform.firewall

- name: Schedule a backup of /etc/hosts
  hosts: converge
  become: true
  vars:
    backups_name: names
    backups_title: the hosts' names
    backups_after: network.target
    backups_user: daemon
    backups_keep: 2
    backups_schedule: hourly
    backups_arguments: [/etc/hosts]
    backups_program: |
      import shutil
      import sys

      import backup_files

      def make(path):
          shutil.copyfile(sys.argv[3], path)
          return {"lines": len(open(path).readlines())}

      print(backup_files.main("names", make))
  roles:
    - sutazai.platform.backups

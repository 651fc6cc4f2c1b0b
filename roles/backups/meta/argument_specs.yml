---
argument_specs:
  main:
    short_description: Schedule backups of a component with a systemd timer, and fetch them to the controller
    description:
      - >-
        Takes scheduled backups of a component with a systemd timer. The timer runs O(main:backups_program), which writes one backup. The program
        imports C(backup_files.py), which names the backup, writes its metadata and deletes old backups. The program's arguments are the backup
        directory, the number of backups to keep, and O(main:backups_arguments).
      - The program calls C(backup_files.main) with the component's name, a function that writes the backup, and optionally a file extension as C(suffix).
      - Other roles include this role.
    options:
      backups_name: &backups_name
        description: Name of the component, such as C(redis). The program is installed in C(/usr/local/lib/sutazai/<name>-backup).
        type: str
        required: true
      backups_title:
        description: Display name of the component, used in the unit descriptions.
        type: str
        required: true
      backups_unit: &backups_unit
        description: Name of the systemd service and timer, without the C(.service) or C(.timer) suffix.
        type: str
        default: "{{ backups_name }}-backup"
      backups_after:
        description: The systemd unit of the server to back up. The backup service is ordered after this unit.
        type: str
        required: true
      backups_program:
        description: Python source of the backup program. The default is C(files/take-backup) in the including role.
        type: str
        # No default here: Ansible evaluates it even if the variable is set, and a play is no including role.
      backups_user:
        description: System user and group that run the backup program. Only this user and root can read the backups.
        type: str
        required: true
      backups_directory: &backups_directory
        description: Directory on the host that stores the backups.
        type: path
        default: "/var/backups/{{ backups_name }}"
      backups_writes:
        description: Additional paths that the backup program may write to.
        type: list
        elements: path
        default: []
      backups_arguments:
        description: Additional arguments for the backup program. Do not pass secrets, because every user on the host can see the arguments.
        type: list
        elements: str
        default: []
      backups_keep:
        description: Retention, as the number of backups to keep.
        type: int
        required: true
      backups_max_disk_percent:
        description: >-
          Share of the disk above which the oldest backups are deleted. The newest backup always remains. With 0, only the number counts.
        type: int
        default: 0
      backups_reserve_bytes:
        description: >-
          Free disk space that a backup must leave, or else it fails. V(0) means 20 % of the disk, up to 10 GiB.
        type: int
        default: 0
      backups_schedule:
        description: Backup schedule, as a systemd C(OnCalendar) expression.
        type: str
        required: true
      backups_random_delay_seconds:
        description: Maximum random delay before a scheduled backup, so that hosts do not all start at the same time.
        type: int
        default: 0
      backups_max_age_hours:
        description: Age of the newest backup at which the alert C(BackupTooOld) fires, in hours. With 0, the alert does not fire.
        type: int
        default: 0
      backups_group:
        description: Inventory group of the component. A host that leaves the group no longer reports the age of its backups.
        type: str
        default: all
  run:
    short_description: Take a backup now
    description: Takes a backup now by starting the backup service. Fails if the backup fails. The backup is stored on the host.
    options:
      backups_name: *backups_name
      backups_unit: *backups_unit
      backups_directory: *backups_directory
      backups_fetch_directory:
        description: Directory on the controller that receives a copy of the new backup, in C(<name>/<host>). If empty, nothing is fetched.
        type: str
        default: ""

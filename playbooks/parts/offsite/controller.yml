---
# Uploads the state directory and the inventory if they have changed. The play connects to no host, but has hosts so that it runs with --limit.
# Host patterns see hostvars only after a first play, so this play tests the bucket in its task.
- name: Upload the controller's files if the inventory has a bucket
  hosts: "{{ 'all' | sutazai.platform.existing_groups(groups) }}"
  gather_facts: false
  run_once: true
  any_errors_fatal: true
  tasks:
    - name: Upload the state directory and the inventory
      ansible.builtin.include_role:
        name: sutazai.platform.offsite
        tasks_from: controller
        apply: {tags: offsite}
      when: platform_backup_bucket | default('') | length > 0
      tags: offsite

    - name: Print a reminder to commit the state directory
      ansible.builtin.debug:
        msg: "{{ query('sutazai.platform.state_reminders') }}"
      when: query('sutazai.platform.state_reminders') | length > 0
      tags: offsite

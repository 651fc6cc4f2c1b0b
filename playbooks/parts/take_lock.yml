---
# Stops the run that had the lock when this recovery started. Import it once the recovery is accepted.
- name: Take the platform's lock for the recovery
  hosts: all
  become: true
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  vars: {__guard_recovery: true}
  tasks:
    - name: Lock the platform unless this run has the lock
      ansible.builtin.include_tasks: tasks/guard.yml
      when: __guard_held is defined and not __guard_held.results | selectattr('held', 'defined') | list

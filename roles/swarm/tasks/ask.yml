---
# Included for one host. All managers are asked, also those that this run is limited away from: a Swarm that is there must be found. Not by
# run_once, for which one manager that can't be reached is the end of the play, ignored or not.
- name: Query the reachable Swarm managers
  block:
    - name: Query the Swarm state of each manager
      sutazai.platform.swarm_info:
        wait_seconds: "{{ swarm_health_timeout_seconds }}"
      loop: "{{ swarm_managers }}"
      delegate_to: "{{ item }}"
      ignore_unreachable: true
      any_errors_fatal: false
      register: __swarm_found
  rescue:
    - name: Apply the play's any_errors_fatal to the failed query
      ansible.builtin.fail:
        msg: The previous task has failed on a reachable host. Fix its error, and run the playbook again.

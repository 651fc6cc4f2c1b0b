---
# Locks the platform for this run, and compares the inventory with the applied one. See docs/operate/changes.md#work-in-a-team.
- name: Guard the platform against a second run and an older inventory
  run_once: true # noqa: run-once[task] one lock for the whole run
  check_mode: "{{ ansible_check_mode or __guard_only_reads | default(false) }}"
  module_defaults:
    sutazai.platform.run_guard:
      recovery: "{{ __guard_recovery | default(false) }}"
      root: "{{ __guard_root | default('') }}"
  block:
    # In a fixed order, so that one of two simultaneous runs wins.
    - name: Request the platform's lock
      sutazai.platform.run_guard:
        step: request
        defer: "{{ __guard_defer | default(false) }}"
        take_lock: "{{ platform_take_lock | default('') }}"
        wait_seconds: "{{ platform_lock_wait_seconds | default(0) }}"
      delegate_to: "{{ item }}"
      loop: "{{ groups['consul_servers'] | default(groups['all'][:3], true) | reject('in', groups['platform_down'] | default([])) | sort }}"
      loop_control: {break_when: "__guard_requests.refusal | default('') | length > 0"}
      register: __guard_requests

    - name: Hold the platform's lock and record the inventory's revision
      sutazai.platform.run_guard:
        step: hold
        requests: "{{ __guard_requests.results }}"
        rollback: "{{ platform_rollback | default('') }}"
        restore_keys: "{{ platform_restore_keys | default('') }}"
        inherited: "{{ __guard_inherited | default({}) }}"
        record: "{{ __guard_record | default(true) }}"
        last: "{{ ansible_loop.last }}"
      delegate_to: "{{ item }}"
      loop: "{{ __guard_requests.results | rejectattr('unavailable', 'defined') | map(attribute='item') }}"
      loop_control: {extended: true}
      register: __guard_held

    - name: Fail if another run has the lock or the inventory is outdated
      ansible.builtin.fail:
        msg: "Nothing was changed. {{ __guard_refusals | first }}"
      when: __guard_refusals | length > 0
      vars:
        __guard_refusals: "{{ (__guard_requests.results + __guard_held.results) | map(attribute='refusal') | select }}"

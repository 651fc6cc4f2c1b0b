---
# One host's turn in a rolling reboot. With vars/components.yml and vars/reboot.yml.
# Asked once: a window that ends while the host is away changes nothing for it. One that was away already isn't begun, but finished.
- name: Check whether the maintenance window is open
  ansible.builtin.set_fact:
    __reboot_open: "{{ __reboot_looked.found_paths | length > 0 or now().strftime('%H:%M') | sutazai.platform.in_time_window(__reboot_window) }}"
    __reboot_outcome: "skipped outside the maintenance window {{ __reboot_window }}; run the playbook again"

- name: Patch and reboot this host
  when: __reboot_open
  block:
    - name: Verify this host's services and clusters before the reboot
      ansible.builtin.include_tasks: verify.yml
      when: not __reboot_looked.found_paths

    - name: Mark the host as out of service
      sutazai.platform.files:
        files:
          - {path: "{{ __reboot_mark | dirname }}", state: directory, mode: "0755"}
          - {path: "{{ __reboot_mark }}", content: "playbooks/rolling_reboot.yml has this host out of service."}

    - name: Silence this host's alerts
      ansible.builtin.include_tasks: ../../tasks/silence.yml
      vars: {__silence_minutes: "{{ __reboot_timeout_seconds | int // 60 + 30 }}"}
      when: groups['monitoring'] | default([]) | length > 0

    - name: Drain the host
      ansible.builtin.include_tasks: ../../drain/tasks/drain.yml

    - name: Install the updates
      sutazai.platform.host_updates:
        updates: "{{ __reboot_updates }}"
      register: __reboot_installed

    - name: Reboot the host, or start its services if no reboot is needed
      ansible.builtin.include_tasks: reboot.yml
      vars:
        reboot_whole: "{{ __reboot_when == 'always' or __reboot_installed.reboot_reasons | length > 0 }}"

    - name: Verify this host's services after the reboot
      ansible.builtin.include_tasks: verify.yml
      vars:
        replace_back: true

    - name: Mark the host as in service
      sutazai.platform.files:
        files: [{path: "{{ __reboot_mark }}", state: absent}]

    - name: Record the result for this host
      ansible.builtin.set_fact:
        __reboot_served: true
        __reboot_outcome: >-
          {{ __reboot_installed.updates | length }} {{ 'update' if __reboot_installed.updates | length == 1 else 'updates' }} installed,
          {{ 'rebooted' if __reboot_when == 'always' or __reboot_installed.reboot_reasons else 'no reboot needed' }}
  rescue:
    - name: Stop the run and report the progress
      ansible.builtin.fail:
        msg: |-
          Patching or rebooting {{ inventory_hostname }} failed: {{ ansible_failed_result.msg | default('see above') }}
          The run stops here. Fix the cause and run the playbook again with -e rolling_reboot_before={{ __reboot_before }}. Other hosts:
          {{ __reboot_report | reject('match', inventory_hostname ~ ': ') | join('\n') }}
  always:
    - name: Shorten this host's alert silence
      ansible.builtin.include_tasks: ../../tasks/silence.yml
      when: __reboot_open and groups['monitoring'] | default([]) | length > 0

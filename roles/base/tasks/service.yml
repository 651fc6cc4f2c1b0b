---
- name: Apply the journal's limits, and start the host report's timer
  sutazai.platform.clustered_service:
    name: systemd-journald
    restart_paths: [/etc/systemd/journald.conf.d]
    on_stale: restart
    units: [{name: sutazai-host-report.timer}]

- name: Start the time synchronisation service
  sutazai.platform.clustered_service:
    name: "{{ __base_time_service }}"
    restart_paths: "{{ [__base_time_server_file | dirname] | select | list }}"
    on_stale: restart
  register: __base_time_started
  when: __base_time_service | length > 0

- name: Verify the time synchronisation
  when:
    - __base_time_service | length > 0 and base_time_sync_timeout_seconds | int > 0
    - not (ansible_check_mode and (__base_time_started is changed or __base_time_server_file in __base_settings.changed_paths | default([])))
  block:
    - name: Wait until the clock is synchronised
      ansible.builtin.command:
        argv: [timedatectl, show, --property=NTPSynchronized, --value]
      register: __base_clock
      until: __base_clock.stdout == 'yes'
      retries: "{{ (base_time_sync_timeout_seconds | int + 4) // 5 }}"
      delay: 5
      changed_when: false # reads only
      check_mode: false
  rescue:
    - name: Fail if the clock is not synchronised
      ansible.builtin.fail:
        msg: >-
          {{ __base_time_service }} did not synchronise the clock of {{ inventory_hostname }} within {{ base_time_sync_timeout_seconds }} s. Set
          base_time_servers to NTP servers that the host can reach on UDP port 123. To continue with a clock that may drift, set
          base_time_sync_timeout_seconds to 0. {{ __base_clock.stderr | default('') }}

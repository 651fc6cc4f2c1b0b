---
- name: Configure the replication check of {{ __migration_watch.0 }}
  vars:
    __unit: sutazai-migration-check-{{ [__migration_watch.0, migration_name | default('')] | select | join('-') }}
    __script: /usr/local/lib/sutazai/{{ __unit }}
    __wanted: "{{ __migration_watch.0 in __migration_replicated }}"
    __files:
      - {path: "{{ __script }}", content: "{{ lookup('ansible.builtin.file', __migration_watch.0 ~ '.sh') }}", mode: "0755"}
      - {path: "/etc/systemd/system/{{ __unit }}.service", content: "{{ lookup('ansible.builtin.template', 'check.service.j2') }}"}
      - {path: "/etc/systemd/system/{{ __unit }}.timer", content: "{{ lookup('ansible.builtin.template', 'check.timer.j2') }}"}
  # A failure here must not make the operator repeat a rollback, which would undo one more phase.
  ignore_unreachable: true
  any_errors_fatal: false
  block:
    - name: Write or remove the replication check's files
      sutazai.platform.files:
        files: >-
          {{ [{'path': __script | dirname, 'state': 'directory', 'mode': '0755'}] + __files if __wanted
             else __files | map(attribute='path') | map('community.general.dict_kv', 'path') | map('combine', {'state': 'absent'}) }}
      register: __migration_watch_files

    - name: Start the replication check's timer
      sutazai.platform.clustered_service:
        name: "{{ __unit }}.timer"
      when: __wanted

    - name: Stop the replication check's timer and clear its result
      ansible.builtin.shell: # noqa: command-instead-of-module systemd_service has no reset-failed, and the unit files are gone
        cmd: >-
          systemctl stop {{ __unit }}.timer; systemctl reset-failed '{{ __unit }}.*';
          rm -f /etc/systemd/system/timers.target.wants/{{ __unit }}.timer; systemctl daemon-reload
      changed_when: true
      when: not __wanted and __migration_watch_files is changed
  rescue:
    - name: Report the host whose replication check was not updated
      ansible.builtin.debug:
        msg: The replication check on {{ __migration_watch.1 }} was not updated. The next migration playbook tries again.

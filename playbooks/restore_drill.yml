---
# Restores each store's newest backup from the bucket into a temporary server, reads all other backups, and reports RPO and RTO.
# The live data is not touched. See docs/operate/backups.md#set-up-a-bucket.
#   -e drill_component=redis      consul, rabbitmq, redis, postgresql, chroma, neo4j, applications, controller or all (the default)
#   -e drill_report_file=FILE     also write the results to this file on the controller, as JSON
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__guard_record: false}

- name: Run the restore drill
  hosts: all
  become: true
  gather_facts: false
  vars:
    __stores: [consul, rabbitmq, redis, postgresql, chroma, neo4j, applications]
    __component: "{{ drill_component | default('all') }}"
    __results: >-
      {%- set rows = [] -%}
      {%- for host in ansible_play_hosts + ['controller'] -%}
      {%- set run = __offsite_controller | default({}) if host == 'controller' else hostvars[host]['__offsite_drill'] | default({}) -%}
      {%- for store, result in (run.stdout | default('{}', true) | from_json).items() -%}
      {%- set _ = rows.append(dict(result, store=store, host=host)) -%}
      {%- endfor -%}
      {%- if run.rc | default(0) and not run.stdout -%}
      {%- set _ = rows.append({'store': host, 'host': host, 'problem': run.stderr}) -%}
      {%- endif -%}
      {%- endfor -%}
      {%- for host in ansible_play_hosts_all | difference(ansible_play_hosts) -%}
      {%- set _ = rows.append({'store': 'all stores', 'host': host, 'problem': 'The drill did not run.'}) -%}
      {%- endfor -%}
      {{ rows }}
    __lines: >-
      {%- set lines = [] -%}
      {%- for row in __results -%}
      {%- set _ = lines.append('%-10s %-12s %s: ' % (row.store, row.host, row.backup | default('no backup'))
          ~ ('FAILED. ' ~ row.problem if 'problem' in row else 'RPO %s s, RTO %s s; %s' % (row.rpo_seconds, row.rto_seconds, row.checked))) -%}
      {%- endfor -%}
      {{ lines }}
  any_errors_fatal: false # the other hosts' backups are tested if one host is down
  tasks:
    - name: Require a bucket
      ansible.builtin.assert:
        that: platform_backup_bucket | default('') | length > 0
        fail_msg: platform_backup_bucket is not set. Set it as docs/operate/backups.md#set-up-a-bucket describes, and run site.
        quiet: true
    - name: Validate drill_component
      ansible.builtin.assert:
        that: __component in __stores + ['controller', 'all']
        fail_msg: drill_component is '{{ __component }}'. Set it to all, controller or one of {{ __stores | join(', ') }}.
        quiet: true

    - name: Test the backups of this host's stores
      ansible.builtin.include_role:
        name: sutazai.platform.offsite
        tasks_from: drill
      vars:
        offsite_stores: "{{ __stores if __component == 'all' else [__component] }}"

    - name: Report the results of the drill
      run_once: true # noqa: run-once[task] one report for all hosts
      when: not ansible_check_mode
      block:
        - name: Test the backup of the controller's files
          ansible.builtin.include_role:
            name: sutazai.platform.offsite
            tasks_from: controller
          vars: {offsite_controller_command: drill}
          when: __component in ['all', 'controller']
        - name: Write the drill's report
          ansible.builtin.copy:
            content: "{{ __results | to_nice_json | sutazai.platform.masked }}\n"
            dest: "{{ drill_report_file }}"
            mode: "0600"
          delegate_to: localhost
          become: false
          when: drill_report_file is defined
        - name: Print the RPO and RTO of each store
          sutazai.platform.display_text:
            lines: "{{ __lines }}"
        - name: Fail if a backup could not be restored
          ansible.builtin.assert:
            that: __results | length > 0 and __results | selectattr('problem', 'defined') | list | length == 0
            fail_msg: "{{ __lines | select('search', ': FAILED') | join(' ') or 'Nothing was tested, because no selected host runs ' ~ __component ~ '.' }}"
            quiet: true

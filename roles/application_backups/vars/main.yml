---
__application_backups_name: sutazai-application-backups
__application_backups_program: /usr/local/sbin/sutazai-application-backups
__application_backups_library: /usr/local/lib/sutazai/application-backups
__application_backups_etc: /etc/sutazai/application-backups # the role offsite reads the settings there
__application_backups_metrics: /etc/sutazai/metrics.d
__application_backups_keeps: "{{ inventory_hostname in application_backups_hosts }}"
__application_backups_plan: "{{ lookup('sutazai.platform.application_backups') }}"
__application_backups_settings:
  host: "{{ inventory_hostname }}"
  groups: "{{ group_names | select('in', ['swarm_managers', 'agents', 'postgresql']) | list }}"
  repositories: "{{ dict(application_backups_hosts | zip(application_backups_hosts | map('extract', hostvars, 'platform_address'))) }}"
  port: "{{ application_backups_port | int }}"
  user: "{{ __application_backups_name }}"
  directory: "{{ application_backups_directory }}"
  repository: "{{ application_backups_directory }}/repository"
  metrics_directory: "{{ __application_backups_metrics }}"
  reserve_bytes: "{{ [application_backups_reserve_bytes | int, 0] | max }}"
  wait_seconds: "{{ application_backups_service_seconds | int }}"
  ca_file: "{{ application_backups_tls_ca_file }}"
  cert_file: "{{ application_backups_tls_cert_file }}"
  key_file: "{{ application_backups_tls_key_file }}"
  postgresql:
    socket_directory: /var/run/postgresql
    port: "{{ application_backups_postgresql_port | int }}"
    superuser: "{{ application_backups_postgresql_superuser }}"
    user: postgres
  redis: {socket_directory: /run/application-redis, settings_directory: /etc/application-redis, user: application-redis}

# The role exporter reports the age of each application's newest backup.
__application_backups_settings_files: >-
  {%- set plan = __application_backups_plan -%}
  {%- set files = [
    {'path': __application_backups_metrics, 'state': 'directory', 'mode': '0755'},
    {'path': __application_backups_etc, 'state': 'directory', 'mode': '0755'},
    {'path': __application_backups_etc ~ '/settings.json', 'content': __application_backups_settings | combine(plan) | to_nice_json,
     'group': __application_backups_name, 'mode': '0640'}] -%}
  {%- for name in plan.applications | list + plan.disabled if __application_backups_keeps -%}
    {%- set path = __application_backups_metrics ~ '/app-' ~ name ~ '-backup.json' -%}
    {%- set _ = files.append({'path': path, 'state': 'absent'} if name in plan.disabled else {'path': path, 'content': {
      'kind': 'backup', 'component': 'app-' ~ name, 'group': 'backup', 'pattern': application_backups_directory ~ '/newest/' ~ name ~ '.*',
      'max_age_seconds': plan.applications[name].max_age_seconds} | to_json}) -%}
  {%- endfor -%}
  {{ files }}

__application_backups_files: >-
  {%- set name = __application_backups_name -%}
  {%- set unit = '/etc/systemd/system/' ~ name -%}
  {%- set files = [
    {'path': application_backups_directory, 'state': 'directory', 'mode': '0755'},
    {'path': __application_backups_program, 'content': lookup('sutazai.platform.template', 'program.j2'), 'mode': '0755'}] -%}
  {%- for package in ['sutazai_offsite', 'sutazai_offsite/applications'] -%}
    {%- set directory = __application_backups_library ~ '/' ~ package -%}
    {%- set _ = files.append({'path': directory, 'state': 'directory', 'mode': '0755'}) -%}
    {%- for path in query('ansible.builtin.fileglob', role_path ~ '/../../programs/' ~ package ~ '/*.py') | sort -%}
      {%- set _ = files.append({'path': directory ~ '/' ~ path | basename, 'content': lookup('ansible.builtin.file', path)}) -%}
    {%- endfor -%}
  {%- endfor -%}
  {%- for job, kind in (['scheduled', 'expire'] if __application_backups_keeps else ['scheduled']) | product(['service', 'timer']) -%}
    {%- set content = lookup('sutazai.platform.template', 'job.' ~ kind ~ '.j2', template_vars={'job': job}) -%}
    {%- set _ = files.append({'path': unit ~ '-' ~ job ~ '.' ~ kind, 'content': content}) -%}
  {%- endfor -%}
  {%- if __application_backups_keeps -%}
    {%- set _ = files.extend([
      {'path': application_backups_directory ~ '/repository', 'state': 'directory', 'owner': name, 'group': name, 'mode': '0700'},
      {'path': unit ~ '.service', 'content': lookup('sutazai.platform.template', 'server.service.j2')}]) -%}
  {%- endif -%}
  {{ files }}
__application_backups_repository_units:
  - name: "{{ __application_backups_name }}-expire.timer"
  - name: "{{ __application_backups_name }}"
    on_stale: restart # restic repeats interrupted requests
    restart_paths:
      - /etc/systemd/system/{{ __application_backups_name }}.service
      - "{{ __application_backups_etc }}/settings.json"
      - "{{ __application_backups_library }}/sutazai_offsite/applications/server.py"

# After the command of tasks/step.yml: each host's result. A host that has crashed or left the play has a problem too.
# A failed host is no longer in ansible_play_hosts, but still runs the clean-up step.
__application_backups_outcome: >-
  {%- set outcome = {} -%}
  {%- for host in __application_backups_members -%}
    {%- set last = hostvars[host]['__application_backups_command'] | default({}) -%}
    {%- set run = last if host in ansible_play_hosts or __application_backups_step.key in last.cmd | default([]) else {} -%}
    {%- set reason = run.stderr | default(run.msg, true) | default('The host has left the run.', true) -%}
    {%- set _ = outcome.update({host: run.stdout | from_json if run.stdout | default('') else {'problems': [reason]}}) -%}
  {%- endfor -%}
  {{ outcome }}

---
__offsite_library: /usr/local/lib/sutazai/offsite
__offsite_program: /usr/local/sbin/sutazai-offsite
__offsite_settings_file: /etc/sutazai/offsite.json
__offsite_state: /var/lib/sutazai-offsite
__offsite_metrics: /var/lib/sutazai-metrics # the role exporter reads this directory
__offsite_user: sutazai-drill
__offsite_units: /etc/systemd/system
__offsite_consul_url: http://127.0.0.1:8500

__offsite_members:
  consul: "{{ groups['consul_servers'] | default([]) }}"
  rabbitmq: "{{ groups['rabbitmq'] | default([]) }}"
  redis: "{{ groups['redis'] | default([]) }}"
  postgresql: "{{ offsite_postgresql_repository_hosts }}"
  chroma: "{{ groups['chroma'] | default([]) }}"
  neo4j: "{{ groups['neo4j'] | default([]) }}"
  applications: "{{ groups['backup'] | default([]) if applications | default([], true) else [] }}"
# Where the stores' roles keep their backups and programs. tests/unit/roles/test_offsite_role.py compares the paths.
__offsite_known:
  consul: {directory: /var/lib/consul-snapshots, suffix: snap, program: /usr/local/bin/consul}
  rabbitmq: {directory: /var/backups/rabbitmq, suffix: json}
  redis: {directory: /var/backups/redis, suffix: rdb}
  postgresql:
    directory: "{{ offsite_postgresql_repository_directory }}"
    stanza: "{{ offsite_postgresql_stanza }}"
    superuser: "{{ offsite_postgresql_superuser }}"
    passphrase: "{{ offsite_postgresql_passphrase }}"
    hosts: "{{ offsite_postgresql_repository_hosts }}"
  chroma: {directory: /var/backups/chroma, suffix: gz, program: /usr/local/bin/chroma, library: /usr/local/lib/sutazai/chroma-backup}
  neo4j: {directory: /var/backups/neo4j, suffix: tar, library: /usr/local/lib/sutazai/neo4j, hosts: "{{ __offsite_members.neo4j }}"}
  applications: {directory: /etc/sutazai/application-backups, hosts: "{{ __offsite_members.applications }}"}
__offsite_here: "{{ __offsite_members | dict2items | selectattr('value', 'contains', inventory_hostname) | map(attribute='key') | list }}"
__offsite_selected: "{{ __offsite_here | select('in', offsite_stores) | list }}"
# The drill needs PostgreSQL's server and the databases' locales on a repository host that is not a member.
__offsite_needs_server: "{{ 'postgresql' in __offsite_here and inventory_hostname not in groups['postgresql'] | default([]) }}"
__offsite_server_packages: >-
  {{ ['postgresql', 'locales-all'] + (['postgresql-17-pgvector'] if ansible_facts['distribution_major_version'] == '13' else [])
     + offsite_postgresql_packages }}

# A new member of these clusters gets the data from the other members, so its backups are as good as its predecessor's.
__offsite_new_replicas: >-
  {{ __offsite_here | select('in', ['consul', 'rabbitmq', 'redis', 'postgresql', 'applications'] + (['neo4j'] if __offsite_members.neo4j | length == 2 else []))
     | reject('in', __offsite_files.found_paths | default([]) | map('basename') | map('split', '.') | map('first') | list) | list }}
__offsite_inherited: >-
  {{ __offsite_peers.results | default([]) | map(attribute='found_paths', default=[]) | flatten | map('basename') | map('split', '.') | map('first') | list }}

__offsite_connection:
  bucket: "{{ offsite_bucket }}"
  access_key_id: "{{ offsite_access_key_id | string }}"
  secret_key: "{{ offsite_secret_key | string }}"
  region: "{{ offsite_region }}"
  ca_certificate: "{{ lookup('ansible.builtin.file', offsite_ca_file | expanduser | realpath) if offsite_ca_file else '' }}"
  keep_hourly: "{{ offsite_keep_hourly | int }}"
  keep_daily: "{{ offsite_keep_daily | int }}"
__offsite_host_settings:
  password: "{{ offsite_password | string }}"
  host: "{{ inventory_hostname }}"
  stores: "{{ __offsite_known | dict2items | selectattr('key', 'in', __offsite_here) | items2dict }}"
  state_directory: "{{ __offsite_state }}"
  metrics_file: "{{ __offsite_metrics }}/offsite.prom"
  interval_seconds: "{{ offsite_interval_seconds | int }}"
  max_age_seconds: "{{ 3600 * offsite_max_age_hours | int }}"
  drill_max_age_seconds: "{{ 3600 * offsite_drill_max_age_hours | int }}"
  drill_directory: "{{ offsite_drill_directory }}"
  drill_timeout_seconds: "{{ offsite_drill_timeout_seconds | int }}"
  drill_user: "{{ __offsite_user }}"
__offsite_inventories: "{{ ansible_inventory_sources | default([]) | select('exists') | map('realpath') | list }}"
__offsite_controller_password: "{{ offsite_controller_password | string or lookup('sutazai.platform.vault_password') }}"
__offsite_controller_settings:
  password: "{{ __offsite_controller_password }}"
  stores: {}
  platform_name: "{{ platform_name | default('') | string }}"
  previous_name: "{{ platform_previous_name | default('') | string }}"
  guard: "{{ __guard_held.results | default([]) | selectattr('state', 'defined') | map(attribute='state') | first | default({}) }}"
  state_directory: "{{ offsite_state_directory | expanduser | realpath }}"
  inventories: "{{ __offsite_inventories }}"
  paths: >-
    {{ (__offsite_inventories[:1] | map('dirname') | map('regex_replace', '$', '/files') | select('directory') | list
        + offsite_controller_paths | map('expanduser') | map('realpath') | list) | unique }}

__offsite_program_files: >-
  {%- set files = [] -%}
  {%- for package in ['/sutazai_offsite/', '/sutazai_offsite/applications/'] -%}
  {%- for path in query('ansible.builtin.fileglob', role_path ~ '/../../programs' ~ package ~ '*.py') | sort -%}
  {%- set _ = files.append({'path': __offsite_library ~ package ~ path | basename, 'content': lookup('ansible.builtin.file', path)}) -%}
  {%- endfor -%}
  {%- endfor -%}
  {{ files }}
__offsite_directories:
  - {path: "{{ __offsite_library }}/sutazai_offsite", state: directory, mode: "0755"}
  - {path: "{{ __offsite_library }}/sutazai_offsite/applications", state: directory, mode: "0755"}
  - {path: "{{ __offsite_settings_file | dirname }}", state: directory, mode: "0755"}
  - {path: "{{ __offsite_state }}", state: directory, mode: "0700"}
  - {path: "{{ __offsite_metrics }}", state: directory, mode: "0755"}
  - {path: "{{ offsite_drill_directory }}", state: directory, mode: "0711"}
  - {path: "{{ __offsite_program }}", content: "{{ lookup('sutazai.platform.template', 'sutazai-offsite.j2') }}", mode: "0755"}
__offsite_unit_files:
  - {path: "{{ __offsite_units }}/sutazai-offsite-upload.service", content: "{{ lookup('sutazai.platform.template', 'upload.service.j2') }}"}
  - {path: "{{ __offsite_units }}/sutazai-offsite-upload.timer", content: "{{ lookup('sutazai.platform.template', 'upload.timer.j2') }}"}
  - {path: "{{ __offsite_units }}/sutazai-offsite-drill.service", content: "{{ lookup('sutazai.platform.template', 'drill.service.j2') }}"}
  - {path: "{{ __offsite_units }}/sutazai-offsite-drill.timer", content: "{{ lookup('sutazai.platform.template', 'drill.timer.j2') }}"}

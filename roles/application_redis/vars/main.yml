---
__application_redis_user: application-redis
__application_redis_etc: /etc/application-redis
__application_redis_lib: /var/lib/application-redis
__application_redis_scripts: /usr/local/lib/sutazai/application-redis
# Debian's redis-server is a link to this program. Its own package would also start a server on port 6379.
__application_redis_program: /usr/bin/redis-check-rdb
__application_redis_containers: [container, docker, lxc, podman, systemd-nspawn, containerd]
# tasks/plan.yml sets __application_redis_plan. Loops use names, so that no password appears in their output.
__application_redis_names: "{{ __application_redis_plan.present | list }}"
__application_redis_server_units: "{{ __application_redis_names | map('regex_replace', '^', 'application-redis@') | list }}"
__application_redis_sentinel_units: "{{ __application_redis_names | map('regex_replace', '^', 'application-redis-sentinel@') | list }}"
# The next three are for the application in the loop variable `item`.
__application_redis_instance: "{{ __application_redis_plan.present[item] }}"
__application_redis_nodes: >-
  {%- set nodes = [] -%}
  {%- for member in application_redis_members -%}
  {%- set _ = nodes.append({'name': member, 'host': hostvars[member].platform_address, 'port': __application_redis_instance.port}) -%}
  {%- endfor -%}
  {{ nodes }}
__application_redis_login:
  nodes: "{{ __application_redis_nodes }}"
  sentinel_port: "{{ __application_redis_instance.sentinel_port }}"
  master_name: "{{ item }}"
  username: admin
  password: "{{ __application_redis_instance.admin_password }}"
  ca_file: "{{ application_redis_tls_ca_file }}"
  cert_file: "{{ application_redis_tls_cert_file }}"
  key_file: "{{ application_redis_tls_key_file }}"
# After tasks/query.yml, the other hosts whose server or sentinel is down or not in sync.
__application_redis_missing: >-
  {%- set missing = [] -%}
  {%- for result in __application_redis_health.results -%}
  {%- for name in result.unavailable_members if name != inventory_hostname -%}
  {%- set _ = missing.append(result.item ~ ' on ' ~ name) -%}
  {%- endfor -%}
  {%- endfor -%}
  {{ missing }}
__application_redis_stale: "{{ __application_redis_service.units | default([]) | selectattr('restart_needed') | map(attribute='name') | list }}"
# In check mode, the applications whose units a real run would have started.
__application_redis_not_started: >-
  {{ application_redis_members | map('extract', hostvars) | map(attribute='__application_redis_service', default={})
     | map(attribute='units', default=[]) | flatten | selectattr('started') | map(attribute='name') | map('split', '@') | map('last') | list
     if ansible_check_mode else [] }}
__application_redis_shared_files:
  - {path: "{{ __application_redis_etc }}", state: directory, mode: "0755"}
  - {path: "{{ __application_redis_lib }}", state: directory, mode: "0755"}
  - path: /etc/systemd/system/application-redis.service
    content: "{{ lookup('sutazai.platform.template', 'marker.service.j2') }}"
  - path: /etc/systemd/system/application-redis@.service
    content: "{{ lookup('sutazai.platform.template', 'instance.service.j2', template_vars={'sentinel': false}) }}"
  - path: /etc/systemd/system/application-redis-sentinel@.service
    content: "{{ lookup('sutazai.platform.template', 'instance.service.j2', template_vars={'sentinel': true}) }}"
  - {path: "{{ __application_redis_scripts }}", state: directory, mode: "0755"}
  - {path: "{{ __application_redis_scripts }}/check", content: "{{ lookup('ansible.builtin.file', 'check.sh') }}"}
  - {path: "{{ __application_redis_scripts }}/take-backup", content: "{{ lookup('ansible.builtin.file', role_path ~ '/../redis/files/take-backup') }}"}
  - path: "{{ __application_redis_scripts }}/backup_files.py"
    content: "{{ lookup('ansible.builtin.file', role_path ~ '/../../plugins/module_utils/common/backup_files.py') }}"
  # The node exporter watches units with the prefix sutazai, so a failure raises the alert UnitFailed.
  - {path: /etc/systemd/system/sutazai-application-redis-check@.service, content: "{{ lookup('sutazai.platform.template', 'check.service.j2') }}"}
  - {path: /etc/systemd/system/sutazai-application-redis-backup@.service, content: "{{ lookup('sutazai.platform.template', 'backup.service.j2') }}"}
  - path: /etc/systemd/system/sutazai-application-redis-check@.timer
    content: "{{ lookup('sutazai.platform.template', 'timer.j2', template_vars={'backup': false}) }}"
  - path: /etc/systemd/system/sutazai-application-redis-backup@.timer
    content: "{{ lookup('sutazai.platform.template', 'timer.j2', template_vars={'backup': true}) }}"
  - path: "{{ application_redis_tls_reload_directory }}/application-redis"
    content: "{{ lookup('sutazai.platform.template', 'renew.sh.j2') }}"
    mode: "0755"
__application_redis_files: "{{ lookup('sutazai.platform.template', 'files.json.j2') | from_json }}"
__application_redis_problems: >-
  {{ __application_redis_plan.problems + (lookup('sutazai.platform.template', 'problems.txt.j2') or '').splitlines() | select | list }}
__application_redis_unneeded: "{{ __application_redis_found.found_paths | select('match', __application_redis_etc) | map('basename') | list }}"
__application_redis_unwanted: >-
  {%- set files = [] -%}
  {%- for path in __application_redis_found.found_paths -%}
  {%- if path | dirname == __application_redis_etc
         or path | dirname == __application_redis_lib and path | basename in __application_redis_plan.deleted -%}
  {%- set _ = files.append({'path': path, 'state': 'absent'}) -%}
  {%- endif -%}
  {%- if path | dirname == __application_redis_etc -%}
  {%- set _ = files.append({'path': '/run/application-redis-check/' ~ path | basename, 'state': 'absent'}) -%}
  {%- endif -%}
  {%- endfor -%}
  {{ files }}

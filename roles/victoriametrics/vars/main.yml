---
__victoriametrics_user: victoriametrics
__victoriametrics_binary: /usr/local/bin/victoria-metrics
__victoriametrics_configuration: /etc/victoriametrics
__victoriametrics_password_file: "{{ __victoriametrics_configuration }}/password"
__victoriametrics_dashboards: "{{ __victoriametrics_configuration }}/dashboards"
__victoriametrics_unit: /etc/systemd/system/victoriametrics.service
__victoriametrics_architecture: "{{ {'aarch64': 'arm64'}.get(ansible_facts['architecture'] | default('x86_64'), 'amd64') }}"
__victoriametrics_host: "{{ '[' ~ victoriametrics_address ~ ']' if ':' in victoriametrics_address else victoriametrics_address }}"
__victoriametrics_url: "https://{{ __victoriametrics_host }}:{{ victoriametrics_port }}"
# What is asked for it by who may only read, and would change or remove metrics: nobody knows this key but root, and it is another after each start.
__victoriametrics_key_file: /run/victoriametrics/key
__victoriametrics_keys: [delete, snapshot, forceMerge, forceFlush, reload, search.resetCache, metricNamesStatsReset, pprof, flags, config]
__victoriametrics_files: "{{ __victoriametrics_own_files + __victoriametrics_dashboard_files }}"
__victoriametrics_dashboard_files: >-
  {%- set files = [] -%}
  {%- set wanted = groups | sutazai.platform.dashboards('victoriametrics') -%}
  {%- for name in wanted | sutazai.platform.obsolete_dashboards -%}
  {%- set _ = files.append({'path': __victoriametrics_dashboards ~ '/' ~ name, 'state': 'absent'}) -%}
  {%- endfor -%}
  {%- for file in wanted -%}
  {%- set _ = files.append({'path': __victoriametrics_dashboards ~ '/' ~ file.name, 'content': file.content, 'mode': '0644'}) -%}
  {%- endfor -%}
  {{ files }}
__victoriametrics_own_files:
  - {path: "{{ __victoriametrics_dashboards }}", state: directory, mode: "0755"}
  - {path: "{{ victoriametrics_data_directory }}", state: directory, owner: "{{ __victoriametrics_user }}", group: "{{ __victoriametrics_user }}", mode: "0750"}
  - {path: "{{ __victoriametrics_unit }}", content: "{{ lookup('sutazai.platform.template', 'victoriametrics.service.j2') }}"}
__victoriametrics_secret_files:
  - {path: "{{ __victoriametrics_configuration }}", state: directory, group: "{{ __victoriametrics_user }}", mode: "0750"}
  - {path: "{{ __victoriametrics_password_file }}", content: "{{ victoriametrics_password }}", group: "{{ __victoriametrics_user }}", mode: "0640"}
# What a host's metrics take up in a day: in the lab each has 147 a second, which take one to one and a half bytes.
__victoriametrics_host_bytes: 12700000
__victoriametrics_needed_bytes: "{{ __victoriametrics_host_bytes * groups['all'] | length * victoriametrics_retention_days | int }}"
# Read on first use if victoriametrics_artifact_sha256 is empty.
__victoriametrics_checksum_url: >-
  https://github.com/VictoriaMetrics/VictoriaMetrics/releases/download/v{{ victoriametrics_version }}/victoria-metrics-linux-{{
  __victoriametrics_architecture }}-v{{ victoriametrics_version }}_checksums.txt

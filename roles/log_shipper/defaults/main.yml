---
log_shipper_stores: >-
  {%- set urls = [] -%}
  {%- for host in groups['logs'] | default([]) -%}
  {%- set _ = urls.append('https://' ~ hostvars[host].platform_address ~ ':' ~ hostvars[host].victorialogs_port | default(9428)) -%}
  {%- endfor -%}
  {{ urls }}
log_shipper_files: "{{ ['/var/log/rabbitmq/rabbit@*.log'] if 'rabbitmq' in group_names else [] }}"
log_shipper_groups: "{{ ['rabbitmq'] if 'rabbitmq' in group_names else [] }}"
log_shipper_queue_bytes: 268435456
log_shipper_metrics: "{{ groups['monitoring'] | default([]) | length > 0 }}"
log_shipper_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
log_shipper_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
log_shipper_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
log_shipper_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"

---
__pki_ca_key: "{{ pki_state_directory }}/ca.key"
__pki_ca_certificate: "{{ pki_state_directory }}/ca.crt"
# Git keeps no file modes, so the role accepts those of a clone. The key is encrypted.
__pki_in_git: "{{ pki_state_directory | dirname | basename == '.state' }}"
# Beside it, while one authority follows another: the one to come, and the one before. All of them are trusted.
__pki_next_ca_key: "{{ pki_state_directory }}/next-ca.key"
__pki_next_ca_certificate: "{{ pki_state_directory }}/next-ca.crt"
__pki_previous_ca_certificate: "{{ pki_state_directory }}/previous-ca.crt"
# Can be repeated from each of its steps: the key goes first, so next-ca.crt without its key says that the rest is due.
__pki_switch: |
  cd "$0"
  if [ -e next-ca.key ]; then
    cp ca.crt previous-ca.crt.partial
    mv previous-ca.crt.partial previous-ca.crt
    mv next-ca.key ca.key
  fi
  mv next-ca.crt ca.crt
# In an order that doesn't depend on which of them is which.
__pki_trusted: >-
  {%- set certificates = [] -%}
  {%- for path in query('ansible.builtin.fileglob', pki_state_directory ~ '/*ca.crt') -%}
    {%- set _ = certificates.append(lookup('ansible.builtin.file', path)) -%}
  {%- endfor -%}
  {{ certificates | sort }}
__pki_key: "{{ pki_directory }}/host.key"
__pki_certificate: "{{ pki_directory }}/host.crt"
__pki_series: "{{ pki_directory }}/host.series"
__pki_series_file:
  path: "{{ __pki_series }}.next"
  mode: "0600"
  content: >-
    {{ __pki_signed.certificate | sutazai.platform.certificate_series(__pki_ca_certificate, __pki_ca_key, pki_ca_passphrase, pki_renew_before_days)
       | to_json }}
__pki_needs_restart: >-
  {{ 'qdrant' in group_names or 'neo4j' in group_names
  and lookup('sutazai.platform.host_variable', 'neo4j_edition', host=inventory_hostname, default='') == 'enterprise' }}
# Apple's clients reject a certificate that lasts longer than 825 days.
__pki_serves_clients: "{{ group_names | intersect(['load_balancers', 'monitoring', 'flower']) | length > 0 }}"
__pki_renew_program: /usr/local/lib/sutazai-pki-renew.py
# The moment pki_reissue_before as the start of validity of a certificate that was signed then: an hour earlier.
__pki_reissue_not_before: "{{ '%Y%m%d%H%M%SZ' | strftime(pki_reissue_before | int - 3600, utc=true) }}"

__pki_short_name: "{{ inventory_hostname.split('.')[0] }}"
# A certificate has room for 64 characters there. All names are among the alternative ones, which are what counts.
__pki_common_name: "{{ inventory_hostname if inventory_hostname | length <= 64 else __pki_short_name[:64] }}"
# A proxy (role guard) accepts a new member of these groups before the proxy's own host has been updated.
__pki_groups: "{{ group_names | intersect(['agents']) | sort }}"
__pki_subject: "{{ [['commonName', __pki_common_name]] + ['organizationalUnitName'] | product(__pki_groups) | map('list') | list }}"
__pki_host_names: >-
  {%- set names = [] if '.' in inventory_hostname else ['DNS:' ~ inventory_hostname ~ '.' ~ platform_domain] -%}
  {%- for name in [inventory_hostname, __pki_short_name] | unique -%}
    {%- for suffix in ['', '.node.consul', '.node.' ~ platform_datacenter ~ '.consul'] -%}
      {%- set _ = names.append('DNS:' ~ name ~ suffix) -%}
    {%- endfor -%}
  {%- endfor -%}
  {{ names + ['DNS:localhost', 'IP:127.0.0.1', 'IP:' ~ platform_address] }}

# `server.<datacenter>.consul` makes an agent a server in the others' eyes (verify_server_hostname): servers alone get it.
# A wildcard covers the tags: primary.postgresql.service.consul.
__pki_service_names: >-
  {%- set names = [] -%}
  {%- for group in group_names | intersect(pki_group_services | list) | sort -%}
    {%- for service in pki_group_services[group] -%}
      {%- for suffix in ['service.consul', 'service.' ~ platform_datacenter ~ '.consul'] -%}
        {%- set _ = names.extend(['DNS:' ~ service ~ '.' ~ suffix, 'DNS:*.' ~ service ~ '.' ~ suffix]) -%}
      {%- endfor -%}
    {%- endfor -%}
  {%- endfor -%}
  {{ (['DNS:server.' ~ platform_datacenter ~ '.consul'] if 'consul_servers' in group_names else []) + names }}

# The names that clients use for the platform, whichever load balancer they reach. Its own address is among the host's names.
__pki_edge_names: >-
  {%- set names = [] -%}
  {%- if 'load_balancers' in group_names -%}
    {%- set _ = names.extend(['DNS:edge.' ~ platform_domain] + (['IP:' ~ platform_vip] if platform_vip | default('') else [])) -%}
    {%- set _ = names.extend((pki_edge_names + [platform_edge_address | default('')] | select | list) | map('sutazai.platform.subject_alt_name')) -%}
    {%- set _ = names.extend((applications | default([]) | sutazai.platform.application_paths).hosts.platform | map('sutazai.platform.subject_alt_name')) -%}
  {%- endif -%}
  {{ names | unique | reject('in', __pki_host_names + __pki_service_names) }}

# The CA copies the subject and all extensions from the request, which comes from the host. So the request must be exactly what the inventory asks for.
__pki_requested: "{{ __pki_request.csr | community.crypto.openssl_csr_info }}"
__pki_request_checks:
  subject: "{{ __pki_requested.subject_ordered == __pki_subject }}"
  subject alternative names: >-
    {{ __pki_requested.subject_alt_name | default([], true) | map('replace', 'IP Address:', 'IP:') | map('lower') | unique | sort
       == pki_subject_alt_names | map('lower') | unique | sort }}
  key usage: "{{ __pki_requested.key_usage == ['Digital Signature'] }}"
  extended key usage: >-
    {{ __pki_requested.extended_key_usage | default([], true) | sort == ['TLS Web Client Authentication', 'TLS Web Server Authentication'] }}
  # The OIDs of the three extensions above. Basic constraints, which would make the host a CA, are not among them.
  extensions: "{{ __pki_requested.extensions_by_oid | sort == ['2.5.29.15', '2.5.29.17', '2.5.29.37'] }}"

__pki_files:
  - {path: "{{ pki_directory }}", state: directory, mode: "0755"}
  - {path: "{{ pki_directory }}/platform", content: "{{ platform_name | default('') }}"}
  - {path: "{{ pki_directory }}/reload.d", state: directory, mode: "0755"}
  - path: "{{ pki_directory }}/reload.d/00-system-trust"
    content: "{{ lookup('sutazai.platform.template', 'system-trust.sh.j2') }}"
    mode: "0755"
  - path: /etc/systemd/system/sutazai-pki-reload.service
    content: "{{ lookup('sutazai.platform.template', 'sutazai-pki-reload.service.j2') }}"
  - {path: "{{ __pki_renew_program }}", content: "{{ lookup('ansible.builtin.file', 'renew_certificate.py') }}"}
  - {path: /etc/systemd/system/sutazai-pki-renew.service, content: "{{ lookup('sutazai.platform.template', 'sutazai-pki-renew.service.j2') }}"}
  - {path: /etc/systemd/system/sutazai-pki-boot.service, content: "{{ lookup('sutazai.platform.template', 'sutazai-pki-boot.service.j2') }}"}
  - {path: /etc/systemd/system/sutazai-pki-renew.timer, content: "{{ lookup('sutazai.platform.template', 'sutazai-pki-renew.timer.j2') }}"}
# Not there yet in a dry run before the first one.
__pki_authority_file:
  - path: "{{ pki_directory }}/ca.crt"
    content: "{{ __pki_trusted | join('\n') }}"

# The old servers of a migration are not part of the platform, and neither are hosts with another state directory.
__pki_legacy_hosts: "{{ groups | select('match', 'legacy_') | map('extract', groups) | flatten }}"
# Each host reads its own files, and those of its share of the hosts that the play or --limit leaves out.
__pki_hosts_to_read: >-
  {%- set found = [inventory_hostname] -%}
  {%- set others = groups['all'] | reject('in', ansible_play_batch) | list -%}
  {%- for host in others[ansible_play_batch.index(inventory_hostname)::ansible_play_batch | length]
      if hostvars[host].platform_state_directory | default('') == hostvars[inventory_hostname].platform_state_directory | default('') -%}
    {%- set _ = found.append(host) -%}
  {%- endfor -%}
  {{ found | reject('in', __pki_legacy_hosts) }}

---
vars:
  __envoy_misplaced_entries: >-
    {%- set found = [] -%}
    {%- for sidecar in __envoy_sidecars -%}
    {%- for name in sidecar.entries | map(attribute='Name', default='none') if name != sidecar.service -%}
    {%- set _ = found.append(sidecar.service ~ ' has an entry for ' ~ name) -%}
    {%- endfor -%}
    {%- endfor -%}
    {{ found }}
rules:
  - holds: "{{ envoy_artifact_sha256 is match('^(sha256:)?[0-9a-fA-F]{64}$') if envoy_artifact_sha256 else envoy_artifact_file == __envoy_release_file }}"
    otherwise: >-
      envoy_artifact_sha256 must be 64 hexadecimal digits, but is {{ envoy_artifact_sha256 or 'empty' }}. Set it to the SHA-256 checksum of {{
      envoy_artifact_file }}.
  - holds: "{{ envoy_servers | length > 0 }}"
    otherwise: envoy_servers must not be empty. Add the Consul servers to the group consul_servers.
  - holds: "{{ __envoy_names | reject('match', '^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$') | length == 0 }}"
    otherwise: >-
      Service names in envoy_sidecars must be lowercase DNS labels. Rename {{ __envoy_names |
      reject('match', '^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$') | join(', ') }}.
  - holds: "{{ __envoy_names | unique | length == __envoy_names | length }}"
    otherwise: Service names in envoy_sidecars must be unique, but are {{ __envoy_names | join(', ') }}. Remove or rename the duplicate.
  - holds: "{{ __envoy_ports | map('int') | reject('in', range(1, 65536)) | length == 0 }}"
    otherwise: >-
      Ports in envoy_sidecars must be from 1 to 65535, and every upstream needs a local_bind_port. Invalid ports: {{ __envoy_ports | map('int') |
      reject('in', range(1, 65536)) | join(', ') }}.
  - holds: "{{ __envoy_ports | map('int') | unique | length == __envoy_ports | length }}"
    otherwise: >-
      Ports in envoy_sidecars (sidecar_port, admin_port, port and local_bind_port) must all differ, but are {{ __envoy_ports | join(', ') }}. Change
      the duplicate port.
  - holds: "{{ __envoy_misplaced_entries | length == 0 }}"
    otherwise: >-
      In envoy_sidecars, the entries of a service must all have that service as their Name, but {{ __envoy_misplaced_entries | join(', ') }}.
      Move each entry to the sidecar of the service in its Name field.

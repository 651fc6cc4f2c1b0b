---
rules:
  - holds: "{{ __kong_rendered.services | length > 0 }}"
    otherwise: kong_routes (by default gateway_routes) must define at least one service. See docs/lookup/gateway.md.
  - holds: "{{ inventory_hostname in kong_members }}"
    otherwise: kong_members ({{ kong_members | join(', ') }}) must include {{ inventory_hostname }}. Add the host to the group gateways.
  - holds: "{{ kong_version is match('^3[.]9[.]') }}"
    otherwise: kong_version must be a 3.9 release, but is {{ kong_version }}. The role generates configuration only for Kong 3.9.
  - holds: "{{ not __kong_uses_default_package or ansible_facts['architecture'] | default('') == 'x86_64' }}"
    needs: facts
    otherwise: >-
      The default kong_package_url needs x86_64, but the host's facts report {{ ansible_facts['architecture'] | default('nothing') }}. Set
      kong_package_url and kong_package_sha256 in the inventory to your own package.
  - holds: "{{ kong_package_sha256 is match('^(sha256:)?[0-9a-fA-F]{64}$') }}"
    otherwise: >-
      kong_package_sha256 must be 64 hexadecimal digits, but is {{ kong_package_sha256 or 'empty' }}. Set it to the SHA-256 checksum of {{
      kong_package_file }}.
  - holds: "{{ kong_package_file is match('^[A-Za-z0-9][A-Za-z0-9._+~-]*[.]deb$') }}"
    otherwise: kong_package_file must be the name of a .deb file, but is {{ kong_package_file }}. Correct kong_package_file or kong_package_url.
  - holds: "{{ [kong_port, kong_status_port, kong_admin_port] | map('int') | unique | length == 3 }}"
    otherwise: >-
      kong_port ({{ kong_port }}), kong_status_port ({{ kong_status_port }}) and kong_admin_port ({{ kong_admin_port }}) must all differ. Change the
      duplicate port.
  - holds: "{{ kong_drain_seconds | int > 0 }}"
    otherwise: kong_drain_seconds must be greater than 0, but is {{ kong_drain_seconds }}.
  - holds: "{{ 0 <= kong_traces_rate | float <= 1 }}"
    otherwise: kong_traces_rate must be from 0 to 1, but is {{ kong_traces_rate }}.

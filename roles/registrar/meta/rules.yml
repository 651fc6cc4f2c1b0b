---
rules:
  - holds: "{{ registrar_services | length > 0 }}"
    otherwise: registrar_services must not be empty. List the Consul services that the registrar may register.
  - holds: "{{ registrar_services | reject('match', '^[a-z0-9]([a-z0-9-]*[a-z0-9])?$') | length == 0 }}"
    otherwise: >-
      registrar_services has invalid names. Use only lower-case letters, digits and hyphens, with no hyphen at the start or end. Invalid:
      {{ registrar_services | reject('match', '^[a-z0-9]([a-z0-9-]*[a-z0-9])?$') | join(', ') }}
  - holds: "{{ registrar_consul_servers | length > 0 }}"
    otherwise: registrar_consul_servers must not be empty. Add hosts to the group consul_servers.
  - holds: "{{ registrar_address | length > 0 }}"
    otherwise: registrar_address must not be empty. Set registrar_address or platform_address to the host's IP address.
  - holds: "{{ registrar_interval_seconds | float > 0 }}"
    otherwise: registrar_interval_seconds must be greater than 0, but is {{ registrar_interval_seconds }}.

---
rules:
  - holds: "{{ consul_service_name is match('^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$') }}"
    otherwise: >-
      consul_service_name must be a DNS label, but is {{ consul_service_name }}. Use up to 63 lowercase letters, digits and hyphens, with no hyphen
      at the start or end.
  - holds: "{{ consul_service_id is match('^[A-Za-z0-9][A-Za-z0-9._-]*$') }}"
    otherwise: >-
      consul_service_id must be usable as a file name, but is {{ consul_service_id }}. Start with a letter or digit, and use only letters, digits,
      dots, hyphens and underscores.
  - holds: "{{ consul_service_servers | length > 0 }}"
    otherwise: consul_service_servers must not be empty. Add the Consul servers to the group consul_servers.

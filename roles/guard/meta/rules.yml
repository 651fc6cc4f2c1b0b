---
rules:
  - holds: "{{ guard_name is match('^[a-z][a-z0-9-]*$') }}"
    otherwise: guard_name must start with a lowercase letter and contain only lowercase letters, digits and hyphens, but is {{ guard_name }}.
  - holds: "{{ guard_users | map(attribute='name') | reject('match', '^[A-Za-z0-9_.-]+$') | length == 0 }}"
    otherwise: >-
      User names in guard_users can contain only letters, digits, dots, hyphens and underscores. Rename these users of {{ guard_name }}: {{
      guard_users | map(attribute='name') | reject('match', '^[A-Za-z0-9_.-]+$') | join(', ') }}.
  - holds: "{{ guard_rules | map(attribute='path') | reject('match', '^/[A-Za-z0-9_./-]*$') | length == 0 }}"
    otherwise: >-
      Paths in guard_rules must start with a slash and contain only letters, digits, slashes, dots, hyphens and underscores. Correct these paths of
      {{ guard_name }}: {{ guard_rules | map(attribute='path') | reject('match', '^/[A-Za-z0-9_./-]*$') | join(', ') }}.
  - holds: "{{ guard_rules | map(attribute='users', default=[]) | flatten | difference(guard_users | map(attribute='name')) | length == 0 }}"
    otherwise: >-
      Every user in guard_rules must be defined in guard_users. Add these users for {{ guard_name }}: {{ guard_rules | map(attribute='users',
      default=[]) | flatten | difference(guard_users | map(attribute='name')) | join(', ') }}.

---
rules:
  - holds: "{{ inventory_hostname in alertmanager_members }}"
    otherwise: >-
      alertmanager_members must include {{ inventory_hostname }}, but is {{ alertmanager_members | join(', ') or 'empty' }}. Add the host to the group
      monitoring.
  - holds: >-
      {{ alertmanager_receivers | reject('mapping') | length == 0 and alertmanager_receivers | select('mapping') | map('length') | reject('equalto', 1)
      | length == 0 }}
    otherwise: >-
      alertmanager_receivers has an invalid entry. Each entry must have exactly one key, the name of an integration such as email or webhook. Indent the
      integration's settings under that key.
  - holds: "{{ not alertmanager_watchdog or alertmanager_watchdog is mapping and alertmanager_watchdog | length == 1 }}"
    otherwise: >-
      alertmanager_watchdog must have exactly one key, the name of an integration such as email or webhook. Indent the integration's settings under
      that key.
  - holds: >-
      {{ __alertmanager_routed_receivers | reject('mapping') | length == 0 and __alertmanager_routed_receivers | select('mapping') | map('length') |
      reject('equalto', 1) | length == 0 }}
    otherwise: >-
      alertmanager_routes has an invalid receiver. Each receiver must have exactly one key, the name of an integration such as email or webhook. Indent the
      integration's settings under that key.
  - holds: "{{ __alertmanager_used_integrations is subset(__alertmanager_integrations) }}"
    otherwise: >-
      Alertmanager on this host has no integration named {{ __alertmanager_used_integrations | difference(__alertmanager_integrations) | join(', ') }}.
      In alertmanager_receivers, alertmanager_routes and alertmanager_watchdog, use one of {{ __alertmanager_integrations | sort | join(', ') }},
      without the suffix _configs.
  - holds: "{{ __alertmanager_invalid_matchers | length == 0 }}"
    otherwise: >-
      Each matcher in alertmanager_routes must be a label, one of the operators =, !=, =~ and !~, and a value, such as severity="warning". Invalid:
      {{ __alertmanager_invalid_matchers | join(', ') }}
  - holds: "{{ __alertmanager_mail_servers | reject('search', ':[0-9A-Za-z]+$') | length == 0 }}"
    otherwise: >-
      The smarthost of each email receiver in alertmanager_receivers, alertmanager_routes and alertmanager_watchdog must have a port, such as
      mail.example.com:587. Invalid: {{ __alertmanager_mail_servers | reject('search', ':[0-9A-Za-z]+$') | join(', ') }}
  - holds: "{{ alertmanager_external_url is match('^https?://[][A-Za-z0-9.:/_-]+$') }}"
    otherwise: alertmanager_external_url must be an http:// or https:// URL without a query, but is {{ alertmanager_external_url or 'empty' }}.
  - holds: "{{ alertmanager_repeat_hours | int >= 1 }}"
    otherwise: alertmanager_repeat_hours must be at least 1, but is {{ alertmanager_repeat_hours }}.

---
rules:
  - holds: "{{ grafana_package_sha256 is match('^((sha256:)?[0-9a-fA-F]{64})?$') }}"
    otherwise: >-
      grafana_package_sha256 must be the SHA-256 checksum of {{ grafana_package_file }} (64 hexadecimal digits), but is {{ grafana_package_sha256 }}.
      Correct it, or leave it empty to use the publisher's checksum.
  - holds: "{{ grafana_package_file is match('^[A-Za-z0-9][A-Za-z0-9._+~-]*[.]deb$') }}"
    otherwise: grafana_package_file must be the file name of a .deb package, but is {{ grafana_package_file or 'empty' }}.
  - holds: "{{ grafana_admin_password | length >= 16 }}"
    otherwise: grafana_admin_password must have at least 16 characters. Set a longer password.
  - holds: "{{ grafana_metrics_url is match('^https://') }}"
    otherwise: grafana_metrics_url must start with https://, but is {{ grafana_metrics_url or 'empty' }}.
  - holds: "{{ not grafana_alertmanager_url or grafana_alertmanager_url is match('^https://') }}"
    otherwise: grafana_alertmanager_url must be empty or start with https://, but is {{ grafana_alertmanager_url }}.
  - holds: "{{ grafana_settings | dict2items | rejectattr('value', 'mapping') | map(attribute='key') | length == 0 }}"
    otherwise: >-
      grafana_settings must map each section of grafana.ini to a dictionary of settings. Move these keys into a section:
      {{ grafana_settings | dict2items | rejectattr('value', 'mapping') | map(attribute='key') | join(', ') }}
  - holds: "{{ __grafana_nested_settings | length == 0 }}"
    otherwise: >-
      grafana_settings must not have a list or a dictionary as a value, but has one in {{ __grafana_nested_settings | join(', ') }}. Write a list as
      one string, and a subsection with a dot, such as auth.ldap.
  - holds: "{{ grafana_package_url is not match('https://dl[.]grafana[.]com/') or grafana_version | string in grafana_package_url }}"
    otherwise: >-
      grafana_package_url must name version {{ grafana_version }} (grafana_version), but is {{ grafana_package_url }}. The URL has a build number, so
      copy it from Grafana's download page.

---
rules:
  - holds: "{{ fabio_artifact_sha256 is match('^((sha256:)?[0-9a-fA-F]{64})?$') }}"
    otherwise: >-
      fabio_artifact_sha256 must be 64 hexadecimal digits, but is {{ fabio_artifact_sha256 }}. Set it to the published SHA-256 checksum of {{
      fabio_artifact_file }}.
  - holds: "{{ [fabio_port, fabio_ui_port, fabio_consul_port] | map('int') | unique | length == 3 }}"
    otherwise: >-
      fabio_port ({{ fabio_port }}), fabio_ui_port ({{ fabio_ui_port }}) and fabio_consul_port ({{ fabio_consul_port }}) must all differ. Change the
      duplicate port.
  - holds: "{{ not __fabio_has_applications or fabio_relay_port | int not in [fabio_port, fabio_ui_port, fabio_consul_port] | map('int') }}"
    otherwise: fabio_relay_port ({{ fabio_relay_port }}) is also another port of Fabio. Change fabio_relay_port.
  - holds: "{{ not __fabio_has_applications or fabio_tag_prefix == 'urlprefix-' }}"
    otherwise: fabio_tag_prefix is {{ fabio_tag_prefix }}, but applications register their routes with urlprefix-. Set it to urlprefix-.
  - holds: "{{ not __fabio_has_applications or fabio_matcher != 'glob' }}"
    otherwise: fabio_matcher is glob, but the routes of applications are prefixes. Set it to prefix.
  - holds: "{{ fabio_consul_servers | length > 0 }}"
    otherwise: fabio_consul_servers must not be empty. Add the Consul servers to the group consul_servers.
  - holds: "{{ fabio_connections_maximum | int * 2 < fabio_open_files_limit | int }}"
    otherwise: >-
      fabio_open_files_limit ({{ fabio_open_files_limit }}) must be more than twice fabio_connections_maximum ({{ fabio_connections_maximum }}).
      Raise the open file limit.
  - holds: "{{ fabio_drain_seconds | int > 0 }}"
    otherwise: fabio_drain_seconds must be greater than 0, but is {{ fabio_drain_seconds }}.
  - holds: "{{ fabio_shutdown_seconds | int > 0 }}"
    otherwise: fabio_shutdown_seconds must be greater than 0, but is {{ fabio_shutdown_seconds }}.
  - holds: "{{ 400 <= fabio_no_route_status | int <= 599 }}"
    otherwise: fabio_no_route_status must be from 400 to 599, but is {{ fabio_no_route_status }}.
  - holds: "{{ fabio_metrics_target != 'prometheus' or fabio_version is version('1.6.0', '>=') }}"
    otherwise: >-
      fabio_metrics_target can be prometheus only with Fabio 1.6.0 or later, but fabio_version is {{ fabio_version }}. Upgrade Fabio, or choose
      another metrics target.

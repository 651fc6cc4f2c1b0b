---
# The whole of it is written once as one document, because Envoy's own check doesn't look into watched files.
- name: Write the Envoy gateway configuration and systemd unit
  sutazai.platform.files:
    files:
      - {path: "{{ __envoy_gateway_configuration }}", state: directory, group: "{{ __envoy_gateway_user }}", mode: "0750"}
      - {path: "{{ __envoy_gateway_watched }}", state: directory, group: "{{ __envoy_gateway_user }}", mode: "0750"}
      - path: "{{ __envoy_gateway_configuration }}/checked.json"
        content: "{{ __envoy_gateway_rendered.check }}"
        group: "{{ __envoy_gateway_user }}"
        mode: "0640"
        validate: "{{ __envoy_gateway_binary }} --mode validate --log-level error -c %s"
      - path: "{{ __envoy_gateway_configuration }}/bootstrap.json"
        content: "{{ __envoy_gateway_rendered.bootstrap }}"
        group: "{{ __envoy_gateway_user }}"
        mode: "0640"
      - {path: "{{ __envoy_gateway_drain | dirname }}", state: directory, mode: "0755"}
      - path: "{{ __envoy_gateway_drain }}"
        content: "{{ '#!/usr/bin/python3\n' ~ lookup('ansible.builtin.file', 'envoy_gateway_drain.py') }}"
        mode: "0755"
      - path: "{{ __envoy_gateway_unit }}"
        content: "{{ lookup('sutazai.platform.template', 'envoy-gateway.service.j2') }}"
  diff: "{{ ansible_diff_mode and envoy_gateway_routes.consumers | default([]) | length == 0 }}" # their keys' digests are secrets

- name: Apply the Envoy listeners, routes, clusters and endpoints
  sutazai.platform.envoy_resources:
    directory: "{{ __envoy_gateway_watched }}"
    files: "{{ __envoy_gateway_rendered.files }}"
    group: "{{ __envoy_gateway_user }}"
    admin_url: "{{ __envoy_gateway_admin_url }}"
    wait_seconds: "{{ envoy_gateway_wait_seconds }}"
  diff: "{{ ansible_diff_mode and envoy_gateway_routes.consumers | default([]) | length == 0 }}"

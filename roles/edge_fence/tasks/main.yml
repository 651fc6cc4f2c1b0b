---
# The unit's role includes this file after it has written the configuration, and before it starts the unit.
- name: Record the unit's revision and start the edge fence
  sutazai.platform.clustered_service:
    name: sutazai-edge-fence
    restart_paths: ["{{ __edge_fence_program }}", "{{ __edge_fence_service }}"]
    on_stale: restart
    files:
      - path: "{{ __edge_fence_program }}"
        content: "{{ '#!/usr/bin/python3\n' ~ lookup('ansible.builtin.file', 'edge_fence.py') }}"
        mode: "0755"
      - {path: "{{ __edge_fence_service }}", content: "{{ lookup('sutazai.platform.template', 'edge-fence.service.j2') }}"}
      - {path: /etc/sutazai/edge-fence, state: directory, mode: "0700"}
      - {path: "/etc/sutazai/edge-fence/{{ edge_fence_unit }}", content: "{{ __edge_fence_applied | to_json }}", mode: "0600"}
      - {path: /run/sutazai-edge-fence, state: directory, mode: "0755"}
      - {path: "/run/sutazai-edge-fence/{{ edge_fence_unit }}", content: ""}
      - {path: "/etc/systemd/system/{{ edge_fence_unit }}.service.d", state: directory, mode: "0755"}
      - path: "/etc/systemd/system/{{ edge_fence_unit }}.service.d/sutazai-edge-fence.conf"
        content: "{{ lookup('sutazai.platform.template', 'unit.conf.j2') }}"

- name: Note that the unit is current
  ansible.builtin.set_fact:
    __edge_fence_units: "{{ __edge_fence_units | default([]) | union([edge_fence_unit]) }}"

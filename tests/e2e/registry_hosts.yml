---
# Beside platform_hosts.yml: two of its hosts have the registry, and the agents' image comes from there.
all:
  children:
    registry:
      hosts:
        consul-1:
        consul-2.lab.sutazai.internal:
      vars:
        registry_images:
          - name: "{{ lab_agent_image }}"
            artifact_file: "sutazai-agent-{{ (lab_agent_image.split(':') | last).split('-') | first }}-amd64.tar"
            artifact_sha256: "{{ agent_image_artifact_sha256 }}"
    swarm_managers:
      hosts: # what the lab says for all goes before a group's variables in this file
        manager-1: &image
          agent_image_source: registry
          agent_image: "registry.service.consul:5000/{{ lab_agent_image }}"
        manager-2: *image
        manager-3: *image

---
- name: Install a binary with the artifact role alone
  hosts: clients
  become: true
  vars:
    artifact_name: consul
    artifact_version: "{{ consul_version }}"
    artifact_file: consul_{{ consul_version }}_linux_amd64.zip
    artifact_sha256: "{{ consul_artifact_sha256 }}"
    artifact_member: consul
    artifact_destination: /usr/local/bin/consul
  roles:
    - sutazai.platform.artifact

- name: Form the Consul cluster
  hosts: all
  become: true
  roles:
    - sutazai.platform.consul

- name: Register a service and start a guard
  hosts: converge
  become: true
  roles:
    - sutazai.platform.consul_service
    - sutazai.platform.guard

- name: Install the sidecars
  hosts: mesh
  become: true
  roles:
    - sutazai.platform.envoy

- name: Install Fabio
  hosts: fabio
  become: true
  roles:
    - sutazai.platform.fabio

- name: Install the failover test tools
  hosts: all
  become: true
  roles:
    - sutazai.platform.failover

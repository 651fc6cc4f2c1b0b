---
- name: Install a binary and verify its checksum
  hosts: all
  become: true
  vars:
    artifact_name: consul
    artifact_version: 1.22.7
    artifact_url: https://releases.hashicorp.com/consul/1.22.7/consul_1.22.7_linux_amd64.zip
    artifact_sha256: fe25cecd8dd3552a8e5b0941cde1d79bb6004eac384aa45679dd1398f947201d
    artifact_member: consul # in the archive
    artifact_destination: /usr/local/bin/consul
  roles:
    - sutazai.platform.artifact

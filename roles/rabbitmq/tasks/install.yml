---
# The drop-in is written before the package: it holds the unit back until rabbitmq.conf, the last file written, is there. Debian's package starts the
# server as soon as it is unpacked, which would make a node of its own with a cookie of its own. A condition that isn't met is no
# failure, survives an interrupted run and a reboot, and needs nothing to be undone.
- name: Install RabbitMQ with its systemd drop-in and access to the TLS key
  sutazai.platform.packages:
    name: "{{ __rabbitmq_package }}"
    files:
      - {path: "{{ __rabbitmq_drop_in | dirname }}", state: directory, mode: "0755"}
      - path: "{{ __rabbitmq_drop_in }}"
        content: "{{ lookup('sutazai.platform.template', 'unit.conf.j2') }}"
    user:
      name: rabbitmq
      groups: ["{{ rabbitmq_tls_group }}"]

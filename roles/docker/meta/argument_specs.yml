---
argument_specs:
  main:
    short_description: Install and configure Docker Engine
    description:
      - Installs Debian's Docker packages and configures the daemon before its first start.
      - The role never restarts a running daemon, because a restart stops the host's containers. After a configuration change it reports a pending
        restart, and C(sutazai.platform.agents) restarts the daemons one host at a time.
      - C(live-restore) is disabled, because it is incompatible with Swarm mode.
    options:
      docker_data_directory:
        description: Directory in which Docker stores images, containers and volumes (C(data-root)).
        type: path
        default: /var/lib/docker
      docker_log_driver:
        description: >-
          Default logging driver of the containers. Only V(journald) reaches the central logs. The two settings for log files apply only to
          V(json-file).
        type: str
        choices: [journald, json-file]
        default: >-
          {{ 'journald' if groups['logs'] | default([]) and not docker_extra_settings | intersect(['log-driver', 'log-opts']) else 'json-file' }}
      docker_log_max_size:
        description: Size at which a container's log file is rotated, for example V(10m).
        type: str
        default: 10m
      docker_log_max_files:
        description: Number of log files to keep for each container.
        type: int
        default: 3
      docker_open_files:
        description: Limit on open files (C(nofile)) for each process in a container.
        type: int
        default: 65536
      docker_address_pools:
        description: Address pools for this host's bridge networks. Each entry has the keys C(base) (CIDR) and C(size) (prefix length).
        type: list
        elements: dict
        default:
          - base: 172.20.0.0/14
            size: 24
      docker_metrics_address:
        description: Address and port of the daemon's metrics endpoint, which has no TLS. An empty string disables the endpoint.
        type: str
        default: ""
      docker_dns_address:
        description: >-
          Link-local IPv4 address of the DNS forwarder for containers. The forwarder uses the host's resolver, so containers can resolve C(.consul)
          names and your site's names. The address is added to the loopback interface. If empty, Docker selects the containers' DNS servers.
        type: str
        default: >-
          {{ '169.254.53.53' if groups['consul_servers'] | default([]) and hostvars[inventory_hostname].consul_dns_forwarding | default(true) else '' }}
      docker_dns_client_networks:
        description: >-
          Container networks that may query O(docker_dns_address). The default includes Docker's default networks, in case Docker was installed
          earlier.
        type: list
        elements: str
        default: >-
          {{ docker_address_pools | map(attribute='base') | list + ['172.17.0.0/16', '172.18.0.0/16']
             + ([platform_applications_subnet | default('172.28.0.0/15')] if applications | default([], true) else []) }}
      docker_no_proxy:
        description: Domains and networks that the daemon reaches without a proxy. They are appended to any C(NO_PROXY) value that the systemd unit already has.
        type: list
        elements: str
        default: "{{ ['.consul', platform_domain | default(''), platform_subnet | default('')] | select | list }}"
      docker_extra_settings:
        description: Additional settings for C(daemon.json), in Docker's own format.
        type: dict
        default: {}
      docker_registries:
        description: >-
          Registries whose certificates are signed by a private CA. The default is the platform's registry, if the inventory has one. A change needs
          no restart of the daemon.
        type: list
        elements: dict
        default: >-
          {{ [{'host': 'registry.service.consul:5000', 'ca_file': platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt')}]
             if groups['registry'] | default([]) else [] }}
        options:
          host:
            description: Host name and port of the registry.
            type: str
            required: true
          ca_file:
            description: >-
              Path of the CA bundle on this host that verifies the registry. The role creates a symbolic link to the file, so a renewed CA takes
              effect immediately.
            type: path
            required: true
  verify:
    short_description: Check that the Docker daemon is running
    options: {}
  upgrade_plan:
    short_description: Compare the running Docker version with the target version
    description: >-
      Compares the running Docker version with the target version. Read-only. Stores the result in C(__docker_upgrade), which the C(upgrade) entry
      point needs.
    options: {}
  upgrade:
    short_description: Upgrade Docker Engine on this host
    description: >-
      Upgrades Docker Engine on this host. Stops the daemon, upgrades the packages and starts the daemon. Run C(upgrade_plan) first. On a Swarm node,
      use the C(upgrade) entry point of the C(swarm) role, which adds health checks.
    options: {}

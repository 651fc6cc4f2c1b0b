---
argument_specs:
  main:
    short_description: Configure base packages, host names, limits, time synchronisation and unattended upgrades
    description:
      - Prepares a Debian host for clustered services, and prevents unattended upgrades and needrestart from restarting them.
      - An hourly timer records the disk usage, pending security updates and a pending reboot, for C(sutazai.platform.status) and the alerts.
      - In a container, the role skips the kernel parameters and the time service, and prints a notice.
    options:
      base_packages:
        description: Packages to install on every host, in addition to the packages of its other roles.
        type: list
        elements: str
        default: [ca-certificates, curl, procps, python3-apt, python3-cryptography]
      base_package_proxy:
        description: URL of an apt proxy or cache. Empty means none.
        type: str
      base_package_index_valid_seconds:
        description: Maximum age of the apt package index, in seconds. An older index is updated before a missing package is installed.
        type: int
        default: 86400
      base_package_bundle:
        description: >-
          Offline bundle to install packages from, as a path on the controller. C(sutazai.platform.bundle) creates the bundle. If empty, apt uses the
          host's own sources, even if the host used a bundle before.
        type: str
        default: "{{ platform_artifact_bundle | default('') }}"
      base_hosts: &base_hosts
        description: Hosts to list in C(/etc/hosts), so that their names resolve without DNS.
        type: list
        elements: str
        default: "{{ groups['all'] | sort }}"
      base_domain:
        description: DNS domain for host names that have no domain.
        type: str
        default: "{{ platform_domain }}"
      base_sysctl:
        description: Kernel parameters (sysctl), as a mapping from name to value. Skipped in a container. The Redis roles set C(vm.overcommit_memory).
        type: dict
        default:
          net.core.somaxconn: "4096"
          net.ipv4.tcp_keepalive_time: "120"
          net.ipv4.tcp_retries2: "8"
          vm.swappiness: "1"
      base_open_files_limit:
        description: Open file limit (nofile) of login sessions. Services set their own limit in their systemd unit.
        type: int
        default: 65536
      base_journal_max_bytes:
        description: Maximum disk usage of the systemd journal, in bytes.
        type: int
        default: 536870912
      base_journal_retention_days:
        description: Retention of journal entries, in days.
        type: int
        default: 30
      base_time_service:
        description: >-
          Name of the NTP service and of its package. V(auto) keeps a running chrony, systemd-timesyncd, ntpsec, openntpd or ntpd-rs, and otherwise
          installs chrony. Leave empty if the time is synchronised by other means. Skipped in a container.
        type: str
        default: auto
      base_time_servers:
        description: >-
          Host names or IP addresses of NTP servers. chrony prefers them to its other sources, and systemd-timesyncd uses them instead of its
          configured servers. If empty, the service keeps the host's own settings.
        type: list
        elements: str
        default: []
      base_time_sync_timeout_seconds:
        description: Time to wait for a synchronised clock before the role fails, in seconds. V(0) skips the check.
        type: int
        default: 120
      base_never_restart_units:
        description: Regular expressions for units that needrestart must not restart. Use a rolling restart to load updated libraries into these services.
        type: list
        elements: str
        default: [consul, docker, haproxy, keepalived, patroni, pgbouncer, postgresql, rabbitmq-server, redis]
      base_never_upgrade_packages:
        description: Regular expressions for packages that unattended upgrades must skip.
        type: list
        elements: str
        default: ["docker\\.io", erlang, haproxy, keepalived, patroni, pgbouncer, postgresql, rabbitmq-server, redis]
      base_security_updates:
        description: >-
          Whether unattended-upgrades installs Debian's security updates every day. It never reboots the host. V(false) or an offline bundle turns
          unattended-upgrades off.
        type: bool
        default: true
      base_attended_upgrade_packages:
        description: >-
          Regular expressions for further packages that unattended upgrades must skip, because an update restarts or disturbs a service, the network or
          DNS. C(sutazai.platform.rolling_reboot) updates these packages.
        type: list
        elements: str
        default:
          [containerd, dhcpcd, dnsmasq$, docker, glusterfs, ifupdown, libc6, network-manager, nftables, openjdk, pgbackrest, prometheus, runc, systemd, unbound]
      base_no_proxy_units:
        description: >-
          Services that must ignore the proxy variables in systemd's environment, because they connect only to the platform's hosts. A change takes
          effect at the service's next start.
        type: list
        elements: str
        default: [consul, fabio, grafana-server, jaeger, keepalived, otel-collector, patroni, pgbouncer, prometheus, victoriametrics]
  verify:
    short_description: Check that all host names resolve
    description: Checks that every name in O(base_hosts) resolves, using C(getent). Changes nothing.
    options:
      base_hosts: *base_hosts

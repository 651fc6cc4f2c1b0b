---
# Before the package, which starts the registry at once. Debian's configuration has no authentication.
- name: Create the registry's user, configuration and systemd units
  sutazai.platform.files:
    user:
      name: "{{ __registry_user }}"
      groups: ["{{ registry_tls_group }}"]
      home: /var/lib/docker-registry
    files: "{{ __registry_files }}"
  diff: false
  no_log: true

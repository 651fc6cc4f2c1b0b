---
- name: Download the Kong package
  ansible.builtin.include_role:
    name: sutazai.platform.artifact
  vars:
    artifact_name: kong-package
    artifact_version: "{{ kong_version }}"
    artifact_url: "{{ kong_package_url }}"
    artifact_file: "{{ kong_package_file }}"
    artifact_sha256: "{{ kong_package_sha256 }}"
    artifact_destination: "{{ __kong_package }}"

- name: Check whether the Kong package was downloaded
  ansible.builtin.stat:
    path: "{{ __kong_package }}"
    get_checksum: false
  register: __kong_package_file

# Kong's package depends on libpcre3, but none of its files uses that library.
- name: Install an empty substitute for libpcre3, which Debian 13 lacks
  when: ansible_facts['distribution_major_version'] | int > 12 and __kong_package_file.stat.exists
  block:
    - name: Describe the substitute for libpcre3
      sutazai.platform.files:
        files:
          - {path: "{{ __kong_substitute }}", state: directory, mode: "0755"}
          - {path: "{{ __kong_substitute }}/DEBIAN", state: directory, mode: "0755"}
          - path: "{{ __kong_substitute }}/DEBIAN/control"
            content: |
              Package: {{ __kong_substitute | basename }}
              Version: 1
              Architecture: all
              Provides: libpcre3
              Maintainer: sutazai.platform
              Description: Satisfies an unused dependency of Kong

    - name: Build the substitute for libpcre3
      ansible.builtin.command:
        argv: [dpkg-deb, --build, "{{ __kong_substitute }}"]
        creates: "{{ __kong_substitute }}.deb"
      register: __kong_substitute_built

    - name: Install the substitute for libpcre3
      ansible.builtin.apt:
        deb: "{{ __kong_substitute }}.deb"
      when: not (ansible_check_mode and __kong_substitute_built is changed)

# In check mode, a new host has no package.
- name: Install Kong
  ansible.builtin.apt:
    deb: "{{ __kong_package }}"
  when: __kong_package_file.stat.exists

- name: Give the kong user read access to the TLS key
  ansible.builtin.user:
    name: "{{ __kong_user }}"
    groups: ["{{ kong_tls_group }}"]
    append: true
    system: true
    home: "{{ __kong_prefix }}"
    create_home: false
    shell: /usr/sbin/nologin

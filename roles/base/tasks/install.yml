---
# Before the first package: the apt settings say where packages come from and what may not upgrade by itself.
- name: Write the apt, journald, limits, time and needrestart settings
  sutazai.platform.files:
    look_for: ["{{ __base_bundle_in_use }}"]
    files: "{{ __files + __base_drop_ins + __base_time_files + __base_report_files }}"
  vars:
    __files:
      - {path: /etc/sutazai, state: directory, mode: "0755"}
      - {path: /etc/systemd/journald.conf.d, state: directory, mode: "0755"}
      - {path: /etc/needrestart/conf.d, state: directory, mode: "0755"}
      # Otherwise cloud-init may rewrite /etc/hosts at each boot.
      - {path: "{{ __base_cloud_init_settings }}", content: "manage_etc_hosts: false"}
      - path: /etc/apt/apt.conf.d/90sutazai
        content: "{{ lookup('sutazai.platform.template', 'apt.conf.j2') }}"
        mode: "{{ '0600' if '@' in base_package_proxy else '0644' }}" # the URL may have a password
      - path: /etc/systemd/journald.conf.d/90-sutazai.conf
        content: "{{ lookup('sutazai.platform.template', 'journald.conf.j2') }}"
      - path: /etc/security/limits.d/90-sutazai.conf
        content: "{{ lookup('sutazai.platform.template', 'limits.conf.j2') }}"
      - path: /etc/needrestart/conf.d/90-sutazai.conf
        content: "{{ lookup('sutazai.platform.template', 'needrestart.conf.j2') }}"
  diff: "{{ ansible_diff_mode and '@' not in base_package_proxy }}"
  register: __base_settings

- name: Configure apt to use the offline bundle or the host's own sources
  ansible.builtin.include_role:
    name: sutazai.platform.artifact
    tasks_from: packages
  vars:
    artifact_bundle: "{{ base_package_bundle }}"
  when: base_package_bundle | length > 0 or __base_settings.found_paths | length > 0

- name: Install the base packages
  sutazai.platform.packages:
    name: "{{ base_packages + __base_update_packages + ([__base_time_service, 'dbus'] if __base_time_service else []) }}" # timedatectl needs D-Bus
    cache_valid_seconds: "{{ base_package_index_valid_seconds }}"

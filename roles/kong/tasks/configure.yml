---
- name: Write the Kong configuration and systemd drop-in
  sutazai.platform.files:
    files:
      - {path: "{{ __kong_configuration }}", state: directory, group: "{{ __kong_user }}", mode: "0750"}
      - path: "{{ __kong_configuration }}/kong.conf"
        content: "{{ lookup('sutazai.platform.template', 'kong.conf.j2') }}"
        group: "{{ __kong_user }}"
        mode: "0640"
      - path: "{{ __kong_configuration }}/error.json"
        content: "{{ lookup('ansible.builtin.file', 'error.json') }}"
        group: "{{ __kong_user }}"
        mode: "0640"
      - path: "{{ __kong_configuration }}/kong.json"
        content: "{{ __kong_declared }}"
        group: "{{ __kong_user }}"
        mode: "0640"
        validate: env KONG_DATABASE=off KONG_PREFIX={{ __kong_check_prefix }} /usr/local/bin/kong config parse %s
      - {path: /etc/systemd/system/kong.service.d, state: directory, mode: "0755"}
      - path: /etc/systemd/system/kong.service.d/sutazai.conf
        content: "{{ lookup('sutazai.platform.template', 'unit.conf.j2') }}"
      # Renewed certificates are read without a restart.
      - path: "{{ kong_tls_reload_directory }}/kong"
        content: "{{ lookup('sutazai.platform.template', 'reload.sh.j2') }}"
        mode: "0755"
  diff: "{{ ansible_diff_mode and kong_routes.consumers | default([]) | length == 0 }}" # their keys' digests are secrets

- name: Write Kong's credentials for the trace endpoint
  sutazai.platform.files:
    files:
      - path: "{{ __kong_secrets_file }}"
        content: "{{ __kong_traces_login }}='Basic {{ (kong_traces_user ~ ':' ~ kong_traces_password) | b64encode }}'"
        mode: "0600"
  diff: false
  no_log: true
  when: kong_traces_password | length > 0

# What a command of Kong's made when root ran it; the service stops at the first of them.
- name: Fix file ownership in the Kong prefix directory
  ansible.builtin.command:
    argv:
      - find
      - "{{ __kong_prefix }}"
      - -ignore_readdir_race
      - "!"
      - -user
      - "{{ __kong_user }}"
      - -print
      - -exec
      - chown
      - --no-dereference
      - "{{ __kong_user }}:{{ __kong_user }}"
      - "{}"
      - +
  register: __kong_strange_files
  changed_when: __kong_strange_files.stdout | default('') | length > 0

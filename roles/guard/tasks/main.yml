---
- name: Validate the authenticating proxy's settings
  ansible.builtin.assert:
    that: __guard_setting.holds
    fail_msg: "{{ __guard_setting.otherwise }}"
    quiet: true
  loop:
    - holds: "{{ guard_name is match('^[a-z][a-z0-9-]*$') }}"
      otherwise: guard_name must start with a lowercase letter and contain only lowercase letters, digits and hyphens, but is {{ guard_name }}.
    - holds: "{{ guard_users | map(attribute='name') | reject('match', '^[A-Za-z0-9_.-]+$') | length == 0 }}"
      otherwise: >-
        User names in guard_users can contain only letters, digits, dots, hyphens and underscores. Rename these users of {{ guard_name }}: {{
        guard_users | map(attribute='name') | reject('match', '^[A-Za-z0-9_.-]+$') | join(', ') }}.
    - holds: "{{ guard_rules | map(attribute='path') | reject('match', '^/[A-Za-z0-9_./-]*$') | length == 0 }}"
      otherwise: >-
        Paths in guard_rules must start with a slash and contain only letters, digits, slashes, dots, hyphens and underscores. Correct these paths of
        {{ guard_name }}: {{ guard_rules | map(attribute='path') | reject('match', '^/[A-Za-z0-9_./-]*$') | join(', ') }}.
    - holds: "{{ guard_rules | map(attribute='users', default=[]) | flatten | difference(guard_users | map(attribute='name')) | length == 0 }}"
      otherwise: >-
        Every user in guard_rules must be defined in guard_users. Add these users for {{ guard_name }}: {{ guard_rules | map(attribute='users',
        default=[]) | flatten | difference(guard_users | map(attribute='name')) | join(', ') }}.
  loop_control:
    loop_var: __guard_setting # other roles and playbooks include this role inside their own loops
    label: "{{ 'passed' if __guard_setting.holds else __guard_setting.otherwise | truncate(60) }}"
  when: not __guard_setting.holds

- name: Prevent the default haproxy unit from starting, except on load balancers
  sutazai.platform.files:
    files:
      - {path: "{{ __guard_debians_drop_ins }}", state: directory, mode: "0755"}
      - {path: "{{ __guard_debians_drop_ins }}/guard.conf", content: "{{ __guard_debians_settings }}"}

- name: Install HAProxy
  sutazai.platform.packages:
    name: [haproxy]

- name: Write the configuration and systemd unit of the authenticating proxy
  sutazai.platform.files:
    files: "{{ [__guard_directory] + guard_extra_files + __guard_files }}" # the validation reads the extra files
  no_log: "{{ guard_settings_secret }}"

- name: Start the authenticating proxy
  sutazai.platform.clustered_service:
    name: "{{ __guard_unit }}"
    restart_paths: ["{{ __guard_unit_file }}"]
    reload_paths: ["{{ __guard_settings_file }}", "{{ guard_tls_ca_file }}", "{{ guard_tls_cert_file }}"]
  register: __guard_service

- name: Restart the authenticating proxy if its systemd unit changed
  sutazai.platform.clustered_service:
    name: "{{ __guard_unit }}"
    state: restarted
  throttle: 1 # so that the other hosts keep serving
  when: __guard_service.restart_needed

---
- name: Validate the off-site settings
  ansible.builtin.import_tasks: preflight.yml

- name: Prevent the PostgreSQL package from creating a cluster
  sutazai.platform.files:
    files:
      - {path: /etc/postgresql-common/createcluster.d, state: directory, mode: "0755"}
      - {path: /etc/postgresql-common/createcluster.d/sutazai-offsite.conf, content: create_main_cluster = false}
  when: __offsite_needs_server

- name: Install restic and the drill's programs, and create the drill's user
  sutazai.platform.packages:
    name: "{{ ['restic', 'ca-certificates', 'iproute2'] + (__offsite_server_packages if __offsite_needs_server else []) }}"
    user:
      name: "{{ __offsite_user }}"
      home: /nonexistent

- name: Install the upload program
  sutazai.platform.files:
    files: "{{ __offsite_directories + __offsite_program_files }}"
    look_for: "{{ __offsite_here | map('regex_replace', '^(.+)$', __offsite_state ~ '/\\1.configured.json') | list }}"
  register: __offsite_files

- name: Write the bucket's settings
  sutazai.platform.files:
    files:
      - path: "{{ __offsite_settings_file }}"
        content: "{{ __offsite_connection | combine(__offsite_host_settings) | to_nice_json }}"
        mode: "0600"
  no_log: true

---
- name: Write the Prometheus password files
  sutazai.platform.files:
    files: "{{ __prometheus_secret_files }}"
  diff: false
  no_log: true

- name: Write the Prometheus configuration and alert rules, and detect the web UI
  sutazai.platform.files:
    files: "{{ __prometheus_files }}"
    look_for: ["{{ __prometheus_ui_notice }}", "{{ __prometheus_react_directory }}/asset-manifest.json"]
  register: __prometheus_web_ui

- name: Redirect the alerts' graph links to the classic web UI
  sutazai.platform.files:
    files:
      - {path: "{{ __prometheus_react_directory }}", state: directory, mode: "0755"}
      - {path: "{{ __prometheus_react_directory }}/index.html", content: "{{ lookup('ansible.builtin.file', 'classic_redirect.html') }}"}
  when: __prometheus_web_ui.found_paths == [__prometheus_ui_notice]

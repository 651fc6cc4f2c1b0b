---
# HAProxy cannot validate its configuration without these files.
- name: Write HAProxy's certificate list and create the ACME directories
  sutazai.platform.files:
    files:
      - "{{ __haproxy_certificate_list }}"
      - {path: "{{ __haproxy_acme_directory }}", state: directory, mode: "0700"}
      - {path: "{{ __haproxy_acme_directory }}/certificates", state: directory, mode: "0700"}
    look_for: ["{{ __haproxy_acme_directory }}/account.map"]
  register: __haproxy_listed

- name: Create an empty file for the ACME account's thumbprint
  sutazai.platform.files:
    files: [{path: "{{ __haproxy_acme_directory }}/account.map", content: "", mode: "0600"}]
  when: __haproxy_listed.found_paths | length == 0

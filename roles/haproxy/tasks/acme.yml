---
- name: Install lego and the ACME renewal service
  sutazai.platform.packages:
    name: [lego, python3-cryptography]
    user: {name: "{{ __haproxy_acme_settings.user }}", home: /nonexistent}
    files:
      - {path: "{{ __haproxy_acme_settings.metrics_file | dirname }}", state: directory, mode: "0755"}
      - {path: "{{ __haproxy_acme_directory }}/settings.json", content: "{{ __haproxy_acme_settings | to_nice_json }}", mode: "0600"}
      - path: "{{ __haproxy_acme_program }}"
        content: "{{ '#!/usr/bin/python3\n' ~ lookup('ansible.builtin.file', 'acme_certificates.py') }}"
        mode: "0755"
      - {path: "{{ __haproxy_acme_unit }}.service", content: "{{ lookup('sutazai.platform.template', 'acme.service.j2') }}"}
      - {path: "{{ __haproxy_acme_unit }}.timer", content: "{{ lookup('sutazai.platform.template', 'acme.timer.j2') }}"}

- name: Give the load balancer access to the shared ACME certificates
  ansible.builtin.import_tasks: acme_token.yml

# Before keepalived starts, so that a replaced host never serves clients without the certificates.
- name: Install the shared ACME account and certificates
  ansible.builtin.command:
    argv: ["{{ __haproxy_acme_program }}", --fetch]
  register: __haproxy_fetched
  changed_when: __haproxy_fetched.stdout is search('(?m)^Changed')

- name: Start the ACME renewal timer
  sutazai.platform.clustered_service:
    name: sutazai-acme.timer

---
- name: Order the missing ACME certificates
  ansible.builtin.command:
    argv: ["{{ __haproxy_acme_program }}", --retry]
  run_once: true
  register: __haproxy_ordered
  changed_when: __haproxy_ordered.stdout is search('(?m)^Changed')

- name: Install the new ACME certificates
  ansible.builtin.command:
    argv: ["{{ __haproxy_acme_program }}", --fetch]
  register: __haproxy_fetched
  changed_when: __haproxy_fetched.stdout is search('(?m)^Changed')

# A wrong DNS record or an outage of the CA must not stop the rest of the installation. The timer retries, and an alert fires.
- name: Warn about the ACME certificates that could not be ordered
  sutazai.platform.display_text:
    lines: "{{ __haproxy_fetched.stdout_lines | select('match', 'Warning') }}"
  run_once: true
  when: __haproxy_fetched.stdout | default('') is search('(?m)^Warning')

---
- name: Read the host's certificate
  community.crypto.x509_certificate_info:
    path: "{{ pki_directory }}/host.crt"
    valid_at:
      renewal: "+{{ pki_renew_before_days }}d"
  register: __pki_current

- name: Verify the host's certificate against the CA
  ansible.builtin.command:
    argv: [openssl, verify, -CAfile, "{{ pki_directory }}/ca.crt", "{{ pki_directory }}/host.crt"]
  changed_when: false # reads only
  check_mode: false

- name: Fail if the host's certificate expires soon
  ansible.builtin.assert:
    that: __pki_current.valid_at.renewal
    fail_msg: >-
      The certificate of {{ inventory_hostname }} expires at {{ __pki_current.not_after }}, in less than {{ pki_renew_before_days }} days. Run
      sutazai.platform.base --tags pki to renew it.
    quiet: true

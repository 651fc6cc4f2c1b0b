---
- name: Validate the HAProxy settings
  sutazai.platform.check_rules:
    role: haproxy

# In check mode a fresh host may have none yet.
- name: Check whether the HAProxy certificate exists
  ansible.builtin.stat:
    path: "{{ haproxy_tls_cert_file }}"
    get_checksum: false
  register: __haproxy_certificate_file

- name: Validate the HAProxy certificate and private key
  when: __haproxy_certificate_file.stat.exists or not ansible_check_mode
  block:
    - name: Read the HAProxy certificate
      community.crypto.x509_certificate_info:
        path: "{{ haproxy_tls_cert_file }}"
        valid_at: {now: "+0s"}
      register: __haproxy_certificate

    - name: Read the HAProxy private key
      community.crypto.openssl_privatekey_info:
        path: "{{ __haproxy_tls_key_file }}"
      register: __haproxy_key
      no_log: true

    - name: Fail if the HAProxy certificate is expired or does not match its key
      ansible.builtin.assert:
        that:
          - __haproxy_certificate.valid_at.now
          - __haproxy_certificate.public_key_fingerprints.sha256 == __haproxy_key.public_key_fingerprints.sha256
        quiet: true
        fail_msg: >-
          The certificate {{ haproxy_tls_cert_file }} (haproxy_tls_cert_file) on {{ inventory_hostname }}
          {{ ('has expired or is not valid yet. It is valid from ' ~ __haproxy_certificate.not_before ~ ' to ' ~ __haproxy_certificate.not_after)
             if not __haproxy_certificate.valid_at.now else 'does not match the private key ' ~ __haproxy_tls_key_file }}. Nothing was changed.
          Install a valid certificate and its private key, and run the playbook again.

# In check mode, the role pki has not added new names to the certificate.
- name: Check that the certificates cover the services' host names
  ansible.builtin.command:
    argv: [openssl, x509, -noout, -checkhost, "{{ item.0 }}", -in, "{{ item.1 }}"]
  loop: >-
    {{ __haproxy_applications.hosts.platform | product([haproxy_platform_cert_file]) | list
       + __haproxy_applications.hosts.own | product([haproxy_tls_cert_file]) | list }}
  register: __haproxy_covered
  changed_when: false # it only reads
  failed_when: "'match certificate' not in __haproxy_covered.stdout"
  when: not ansible_check_mode

- name: Fail if a certificate lacks a service's host name
  ansible.builtin.fail:
    msg: >-
      The certificate {{ item.1 }} does not cover the host name {{ item.0 }}.
      {{ 'Set haproxy_tls_cert_file to a certificate with that name.' if item.0 in __haproxy_applications.hosts.own
         else 'Run sutazai.platform.site, or first run sutazai.platform.base --tags pki.' }}
  loop: "{{ __haproxy_covered.results | selectattr('stdout', 'defined') | selectattr('stdout', 'search', 'does NOT match') | map(attribute='item') }}"

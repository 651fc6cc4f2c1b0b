---
- name: Validate the HAProxy settings
  ansible.builtin.assert:
    that: item.holds
    fail_msg: "{{ item.otherwise }}"
    quiet: true
  loop:
    - holds: "{{ inventory_hostname in haproxy_members }}"
      otherwise: haproxy_members ({{ haproxy_members | join(', ') }}) must include {{ inventory_hostname }}. Add the host to the group load_balancers.
    - holds: "{{ haproxy_cors_origins | reject('regex', '^([*]|https?://[a-z0-9.-]+(:[0-9]+)?)\\Z') | length == 0 }}"
      otherwise: haproxy_cors_origins must list origins in lower case and without a path, such as https://chat.example.com, or "*".
    - holds: "{{ haproxy_gateways | length > 0 }}"
      otherwise: haproxy_gateways must not be empty. Add at least one host to the group gateways.
    - holds: "{{ __haproxy_ports | unique | length == __haproxy_ports | length }}"
      otherwise: >-
        haproxy_port, haproxy_redirect_port, haproxy_status_port, haproxy_peers_port and the ports in haproxy_tcp_frontends must all differ, but are
        {{ __haproxy_ports | join(', ') }}. Change the duplicate port.
    - holds: "{{ haproxy_client_requests_per_second | int > 0 }}"
      otherwise: >-
        haproxy_client_requests_per_second must be greater than 0, but is {{ haproxy_client_requests_per_second }}. To disable rate limits, set
        haproxy_rate_limits_enabled to false instead.
    - holds: "{{ haproxy_key_requests_per_second | int > 0 }}"
      otherwise: >-
        haproxy_key_requests_per_second must be greater than 0, but is {{ haproxy_key_requests_per_second }}. To disable rate limits, set
        haproxy_rate_limits_enabled to false instead.
    - holds: "{{ haproxy_drain_seconds | int > 0 }}"
      otherwise: haproxy_drain_seconds must be greater than 0, but is {{ haproxy_drain_seconds }}.
    - holds: "{{ __haproxy_names | reject('match', '^[a-z0-9][a-z0-9-]*$') | length == 0 }}"
      otherwise: >-
        Names in haproxy_tcp_frontends can contain only lowercase letters, digits and hyphens, and cannot start with a hyphen. Rename {{
        __haproxy_names | reject('match', '^[a-z0-9][a-z0-9-]*$') | join(', ') }}.
    - holds: "{{ __haproxy_names | unique | length == __haproxy_names | length }}"
      otherwise: Names in haproxy_tcp_frontends must be unique, but are {{ __haproxy_names | join(', ') }}. Rename the duplicate.
    - holds: "{{ haproxy_tcp_frontends | selectattr('servers', 'equalto', []) | length == 0 }}"
      otherwise: >-
        Each entry in haproxy_tcp_frontends needs at least one server. Add servers to {{ haproxy_tcp_frontends | selectattr('servers', 'equalto', [])
        | map(attribute='name') | join(', ') }}.
    - holds: "{{ haproxy_tls_cert_file is not match('.*[.]key$') }}"
      otherwise: haproxy_tls_cert_file must be the certificate and not the private key, but is {{ haproxy_tls_cert_file }}. Set it to the certificate file.
  loop_control:
    label: "{{ 'passed' if item.holds else item.otherwise | truncate(60) }}"
  when: not item.holds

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

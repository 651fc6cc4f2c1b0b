---
- name: Install the public keys of the JWT issuers
  sutazai.platform.files:
    files: "{{ __haproxy_issuer_files }}"
  when: __haproxy_issuers | length > 0

- name: Write the HAProxy configuration and certificate reload hook
  sutazai.platform.files:
    files:
      - path: "{{ __haproxy_configuration }}"
        content: "{{ __haproxy_rendered | replace('@VERSION@', __haproxy_version) }}"
        group: haproxy
        mode: "0640"
        validate: haproxy -c -f %s
      - path: "{{ haproxy_tls_reload_directory }}/haproxy"
        content: "{{ lookup('sutazai.platform.template', 'reload-certificates.j2') }}"
        mode: "0755"
  diff: "{{ __haproxy_callers | length == 0 }}" # consumers add key digests and the signing key to the file

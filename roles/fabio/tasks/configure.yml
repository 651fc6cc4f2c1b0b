---
- name: Write the Fabio configuration, certificate links and systemd unit
  sutazai.platform.files:
    files: "{{ __fabio_files + (__fabio_links if fabio_tls_enabled else []) }}"
  vars:
    # Fabio pairs a certificate with its key by these names, and reloads them by itself.
    __fabio_links:
      - {path: "{{ __fabio_certificates }}/host-cert.pem", state: link, src: "{{ fabio_tls_cert_file }}"}
      - {path: "{{ __fabio_certificates }}/host-key.pem", state: link, src: "{{ fabio_tls_key_file }}"}
  diff: false
  no_log: true

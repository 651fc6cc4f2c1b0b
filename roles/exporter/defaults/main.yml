---
exporter_of: host
exporter_address: "{{ platform_address }}"
exporter_port: "{{ __exporter_program.port }}"
exporter_url: ""
exporter_user: ""
exporter_password: ""
exporter_modules: {}
exporter_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
exporter_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
exporter_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
exporter_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"

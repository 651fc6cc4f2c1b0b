---
pki_state_directory: "{{ platform_state_directory }}/pki"
pki_ca_common_name: "{{ platform_name }} internal CA"
pki_ca_validity_days: 3650
pki_certificate_validity_days: 365
pki_renew_before_days: 60
pki_valid_until_ca_expires: "{{ __pki_needs_restart and not __pki_serves_clients }}"
pki_renew_automatically: "{{ not (__pki_needs_restart or pki_valid_until_ca_expires | bool) }}"
pki_reissue_before: 0
pki_directory: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}"
pki_group: "{{ platform_tls_group | default('sutazai-tls') }}"
pki_group_services: "{{ groups | sutazai.platform.certificate_names }}"
pki_edge_names: []
pki_subject_alt_names: "{{ __pki_host_names + __pki_service_names + __pki_edge_names }}"
pki_replace_ca: ""
pki_replace_keys: ""
pki_rotate_step: keep

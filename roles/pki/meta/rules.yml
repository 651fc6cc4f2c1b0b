---
rules:
  - holds: "{{ pki_renew_before_days | int < pki_certificate_validity_days | int }}"
    otherwise: >-
      pki_renew_before_days is {{ pki_renew_before_days }}, so every run would renew every certificate.
      Set it to less than pki_certificate_validity_days ({{ pki_certificate_validity_days }}).
  - holds: "{{ pki_certificate_validity_days | int < pki_ca_validity_days | int }}"
    otherwise: >-
      pki_certificate_validity_days is {{ pki_certificate_validity_days }}, so host certificates would outlive the CA.
      Set it to less than pki_ca_validity_days ({{ pki_ca_validity_days }}).
  # The filter raises its own error, which names the invalid entry.
  - holds: "{{ pki_edge_names | map('sutazai.platform.subject_alt_name') | list is sequence }}"
    otherwise: pki_edge_names must be a list of DNS names and IP addresses.

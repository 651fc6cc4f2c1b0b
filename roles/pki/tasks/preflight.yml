---
- name: Fail if a certificate validity period or pki_edge_names is invalid
  sutazai.platform.check_rules:
    role: pki

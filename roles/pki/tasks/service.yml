---
# The unit's last start is the last reload, so a renewal whose run was killed is picked up by the next run.
- name: Reload the services if a certificate has changed
  sutazai.platform.clustered_service:
    name: sutazai-pki-reload
    restart_paths: ["{{ pki_directory }}/ca.crt", "{{ __pki_certificate }}"]
    on_stale: restart
    units: [{name: sutazai-pki-renew.timer}]

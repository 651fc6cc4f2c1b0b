---
# The certificates stay, so that a name that returns needs no new order.
- name: Stop the ACME renewal timer
  sutazai.platform.clustered_service:
    name: sutazai-acme.timer
    state: stopped
    enabled: false

- name: Remove the ACME renewal service and its metrics
  sutazai.platform.files:
    files:
      - {path: "{{ __haproxy_acme_settings.metrics_file }}", state: absent}
      - {path: "{{ __haproxy_acme_program }}", state: absent}
      - {path: "{{ __haproxy_acme_unit }}.service", state: absent}
      - {path: "{{ __haproxy_acme_unit }}.timer", state: absent}

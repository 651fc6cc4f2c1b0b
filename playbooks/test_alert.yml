---
# Sends the alert TestAlert to the real receivers, and fails if Alertmanager cannot deliver it. See docs/operate/monitoring.md.
#   -e severity=warning                    the alert's severity, which routes can match. The default is critical
#   -e '{"labels": {"team": "database"}}'  further labels
- name: Choose a monitoring host
  ansible.builtin.import_playbook: parts/choose_monitoring_host.yml

- name: Send a test alert
  hosts: "{{ 'monitoring_chosen' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  tasks:
    - name: Send the alert and check its delivery
      block:
        - name: Send the test alert and wait about a minute for the notifications
          sutazai.platform.alert_delivery:
            labels: "{{ {'severity': severity | default('critical')} | combine(labels | default({})) }}"
            wait_seconds: "{{ 20 + 15 * groups['monitoring'] | length }}"
            urls: "{{ __alertmanager_urls }}"
            ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
            cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
            key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
          register: __test_alert
      rescue:
        - name: Read Alertmanager's errors
          ansible.builtin.command:
            argv: [journalctl, --unit=prometheus-alertmanager, --since=-2min, --output=cat, --quiet]
          register: __test_alert_log
          check_mode: false
          changed_when: false # only reads

        # The URL of a webhook is its secret.
        - name: Report why the test alert was not delivered
          ansible.builtin.fail:
            msg: >-
              {{ __test_alert.msg }} Last error on {{ inventory_hostname }}:
              {{ __test_alert_log.stdout_lines | select('search', 'err=') | map('regex_replace', '[a-z]+://[^\\s"]+', 'URL') | list | last
                 | default('none. Check `journalctl -u prometheus-alertmanager` on the other monitoring hosts.') }}

    - name: Print the result of the test alert
      sutazai.platform.display_text:
        lines: ["The test alert was accepted by: {{ __test_alert.integrations | join(', ') }}. Check that it has reached the right people."]
      when: not ansible_check_mode

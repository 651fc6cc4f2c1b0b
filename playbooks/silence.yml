---
# Silences the notifications of a host, of an alert, or of one alert on one host. See docs/operate/monitoring.md.
#   -e silence_host=node-1 -e silence_alert=DiskFillsUp  at least one of the two
#   -e silence_minutes=120                               the duration
#   -e silence_state=absent                              ends the silence that has the same host and alert
- name: Choose a monitoring host
  ansible.builtin.import_playbook: parts/choose_monitoring_host.yml

- name: Create or end a silence
  hosts: "{{ 'monitoring_chosen' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  vars:
    __host: "{{ (silence_host | default('') | string).split('.')[0] }}"
    __minutes: "{{ silence_minutes | default(120) }}"
  tasks:
    - name: Check the arguments of the silence
      ansible.builtin.assert:
        that: __problem | length == 0
        fail_msg: "{{ __problem }}"
        quiet: true
      vars:
        __rule_directory: "{{ playbook_dir }}/../roles/prometheus/files/rules"
        __rules: "{{ query('ansible.builtin.file', *query('ansible.builtin.fileglob', __rule_directory ~ '/*.yml')) }}"
        __alerts: >-
          {{ ['TestAlert'] + __rules | join(' ') | regex_findall('- alert: (\w+)') + prometheus_extra_rules | default([])
             | map(attribute='rules', default=[]) | flatten | map(attribute='alert', default='') | list }}
        __problem: >-
          {{ 'Set silence_host, silence_alert or both.' if not __host and not silence_alert | default('')
             else 'silence_host must be a host of the inventory, but is ' ~ silence_host ~ '.'
             if __host and __host not in groups['all'] | map('split', '.') | map('first')
             else 'silence_alert must be the name of an alert, such as DiskFillsUp, but is ' ~ silence_alert ~ '.'
             if silence_alert | default('') and silence_alert not in __alerts
             else 'silence_minutes must be a positive number, but is ' ~ __minutes ~ '.' if __minutes | string is not match('^[1-9][0-9]*$') else '' }}

    - name: Update the silence in Alertmanager
      sutazai.platform.alert_silence:
        host: "{{ __host }}"
        alert: "{{ silence_alert | default('') }}"
        minutes: "{{ __minutes }}"
        state: "{{ silence_state | default('present') }}"
        reason: Created with sutazai.platform.silence
        urls: "{{ __alertmanager_urls }}"
        ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
        cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
        key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      register: __silence
      failed_when: __silence is failed or not __silence.url

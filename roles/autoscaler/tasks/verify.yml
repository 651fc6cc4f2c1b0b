---
# In check mode a host may have none yet.
- name: Verify that the autoscaler is running
  when: not ansible_check_mode
  block:
    - name: Query systemd for the autoscaler's state
      ansible.builtin.command:
        argv: "{{ ['systemctl', 'is-active'] + __autoscaler_units }}"
      register: __autoscaler_active
      until: "'activating' not in __autoscaler_active.stdout_lines | default([])" # systemd is restarting a unit
      retries: "{{ autoscaler_wait_seconds }}"
      delay: 1
      changed_when: false # it only asks

    - name: Wait until the autoscaler serves metrics
      ansible.builtin.uri:
        url: "http://{{ autoscaler_metrics_address }}:{{ autoscaler_metrics_port }}/metrics"
        use_proxy: false
        return_content: true
      register: __autoscaler_metrics
      until: "'sutazai_autoscaler_leader' in __autoscaler_metrics.content | default('')"
      retries: "{{ autoscaler_wait_seconds }}"
      delay: 1
      when: __autoscaler_decides
  rescue:
    - name: Report the failed autoscaler health check
      ansible.builtin.fail:
        msg: >-
          The autoscaler is unhealthy on {{ inventory_hostname }}: {{ __autoscaler_units | join(', ') }}
          {{ 'is' if __autoscaler_units | length == 1 else 'are' }} {{ __autoscaler_active.stdout_lines | default([]) | join(', ') }}{{ ', but no
          metrics are served on port ' ~ autoscaler_metrics_port if __autoscaler_active.rc | default(1) == 0 else '' }}. Check `journalctl -u
          'sutazai-autoscaler*'`.

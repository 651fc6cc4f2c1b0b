---
# In check mode a host may have no load balancer yet, and then there is nothing to judge.
- name: Verify the HAProxy configuration and backends
  when: not ansible_check_mode
  block:
    - name: Wait until HAProxy runs the current configuration
      ansible.builtin.uri:
        url: "http://127.0.0.1:{{ haproxy_status_port }}/configuration"
        use_proxy: false
        return_content: true
      register: __haproxy_answer
      until: __haproxy_answer.content | default('') == __haproxy_version
      retries: "{{ haproxy_wait_seconds }}"
      delay: 1

    - name: Wait until HAProxy has a healthy gateway
      ansible.builtin.uri:
        url: "http://127.0.0.1:{{ haproxy_status_port }}/stats;csv"
        use_proxy: false
        return_content: true
      register: __haproxy_stats
      until: __haproxy_stats.content | default('') is search('(?m)^gateways,BACKEND,([^,]*,){15}UP,')
      retries: "{{ haproxy_wait_seconds }}"
      delay: 1
  rescue:
    - name: Report why the HAProxy check failed
      ansible.builtin.fail:
        msg: >-
          The load balancer on {{ inventory_hostname }}
          {{ 'does not respond on port ' ~ haproxy_status_port if __haproxy_answer.status | default(0) != 200
             else 'runs an outdated configuration (the last reload failed, or sutazai.platform.gateway has not applied a change yet)'
             if __haproxy_answer.content != __haproxy_version
             else 'has no healthy gateway (' ~ haproxy_gateways | join(', ') ~ ', port ' ~ haproxy_gateways_status_port ~ ')' }}
          after {{ haproxy_wait_seconds }} s. Check the log with journalctl -u haproxy.

# The unit writes the state file when HAProxy starts. No other load balancer may stop before this one gets requests.
- name: Wait until the external load balancer has noticed HAProxy's start
  ansible.builtin.find:
    paths: ["{{ haproxy_state_file | dirname }}"]
    patterns: ["{{ haproxy_state_file | basename }}"]
    age: "{{ haproxy_health_notice_seconds }}"
  register: __haproxy_noticed
  until: __haproxy_noticed.matched > 0
  retries: "{{ haproxy_health_notice_seconds }}"
  delay: 2
  when: haproxy_health_notice_seconds | int > 0 and haproxy_wait_seconds | int > 0 and not ansible_check_mode

---
# First, because this task can show why Consul is unreachable or rejects the token.
- name: List the Consul servers
  sutazai.platform.consul_cluster_info:
    url: "{{ __consul_url }}"
    token: "{{ consul_management_token }}"
  delegate_to: "{{ __consul_api_host }}"
  register: __consul_info

- name: Read the Consul agent's running configuration
  ansible.builtin.uri:
    url: "{{ __consul_url }}/v1/agent/self"
    headers:
      X-Consul-Token: "{{ consul_management_token }}"
    use_proxy: false
  delegate_to: "{{ __consul_api_host }}"
  check_mode: false
  no_log: true
  register: __consul_self

- name: Read the Autopilot configuration
  ansible.builtin.uri:
    url: "{{ __consul_url }}/v1/operator/autopilot/configuration"
    headers:
      X-Consul-Token: "{{ consul_management_token }}"
    use_proxy: false
  delegate_to: "{{ __consul_api_host }}"
  check_mode: false
  no_log: true
  register: __consul_autopilot_now

- name: Export the Consul settings as role variables
  ansible.builtin.set_fact:
    consul_export:
      consul_version: "{{ __consul_self.json.Config.Version }}"
      consul_datacenter: "{{ __consul_self.json.Config.Datacenter }}"
      consul_servers: "{{ __consul_live_servers }}"
      consul_log_level: "{{ __consul_self.json.DebugConfig.Logging.LogLevel | lower }}"
      consul_raft_multiplier: "{{ __consul_self.json.DebugConfig.ConsulRaftHeartbeatTimeout | regex_replace('s$', '') | int }}"
      consul_autopilot_cleanup_dead_servers: "{{ __consul_autopilot_now.json.CleanupDeadServers }}"
      consul_autopilot_max_trailing_logs: "{{ __consul_autopilot_now.json.MaxTrailingLogs }}"
      consul_autopilot_min_quorum: "{{ __consul_autopilot_now.json.MinQuorum }}"

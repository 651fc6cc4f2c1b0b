---
# This task also succeeds for a host that is down. The next task decides whether the other hosts suffice.
- name: Read the fingerprints of the deployed keys
  sutazai.platform.deployed_keys_info:
    tls_directory: >-
      {{ pki_directory if __pki_host == inventory_hostname
         else hostvars[__pki_host].pki_directory | default(hostvars[__pki_host].platform_tls_directory) | default(pki_directory) }}
    agent_service: >-
      {{ hostvars[groups['swarm_managers'][0]].agent_name | default('ai-agent')
         if groups.get('load_balancers') and groups.get('swarm_managers') and __pki_host in groups['swarm_managers'] + groups.get('agents', []) else '' }}
  delegate_to: "{{ __pki_host }}"
  loop: "{{ __pki_hosts_to_read }}"
  loop_control: {loop_var: __pki_host}
  register: __pki_deployed

- name: Fail if the controller lacks a key that the hosts use
  sutazai.platform.check_keys:
    hosts: "{{ dict(__pki_reports | map(attribute='__pki_host') | zip(__pki_reports)) }}"
    ca_directory: "{{ pki_state_directory }}"
    replace_ca: "{{ pki_replace_ca }}"
    replace_keys: "{{ pki_replace_keys }}"
    installing: "{{ __pki_only_check is undefined }}"
  vars:
    __pki_reports: "{{ ansible_play_batch | map('extract', hostvars) | map(attribute='__pki_deployed.results', default=[]) | flatten }}"
  run_once: true
  register: __pki_keys

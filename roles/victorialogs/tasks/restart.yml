---
- name: Restart VictoriaLogs and the authenticating proxy
  sutazai.platform.clustered_service:
    name: "{{ item }}"
    state: restarted
  loop: [victorialogs, "{{ __victorialogs_guard }}"]

- name: Wait until VictoriaLogs responds
  ansible.builtin.include_tasks: verify.yml

---
# Restarts restart_roles on this host, or does their restart_entry, and tells nobody of what that causes.
- name: Silence alerts and restart the services
  block:
    - name: Silence this host's alerts
      ansible.builtin.include_tasks: silence.yml
      vars: {__silence_minutes: 30}
      when: groups['monitoring'] | default([]) | length > 0
    - name: Restart or upgrade the service on this host
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ role }}"
        tasks_from: "{{ restart_entry | default('restart') }}"
      loop: "{{ restart_roles }}"
      loop_control: {loop_var: role}
  always:
    - name: Shorten this host's alert silence
      ansible.builtin.include_tasks: silence.yml
      when: groups['monitoring'] | default([]) | length > 0

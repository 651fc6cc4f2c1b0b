---
- name: Fail if the distribution is not supported
  ansible.builtin.assert:
    that:
      - ansible_facts['distribution'] == 'Debian'
      - ansible_facts['distribution_major_version'] in __base_supported_releases
    fail_msg: >-
      {{ inventory_hostname }} runs {{ ansible_facts['distribution'] }} {{ ansible_facts['distribution_version'] }}, which is not supported. Install
      Debian {{ __base_supported_releases | join(' or ') }}, or remove the host from the inventory.
    success_msg: >-
      {{ 'This is a container: kernel settings (' ~ base_sysctl | join(', ') ~ ')'
         ~ " and the time service are skipped, because the container's host manages them." if __base_in_container
         else 'Debian ' ~ ansible_facts['distribution_version'] }}

- name: Find the running time service
  ansible.builtin.command:
    argv: "{{ ['systemctl', 'is-active'] + __base_time_services }}"
  register: __base_time_states
  changed_when: false # reads only
  failed_when: __base_time_states.stdout_lines | length != __base_time_services | length
  check_mode: false
  when: base_time_service == 'auto' and not __base_in_container
  tags: [base_install, base_service]

- name: Validate the time servers
  ansible.builtin.assert:
    that: __base_time_server_file | length > 0 and __valid
    fail_msg: >-
      {% if __valid %}base_time_servers is set, but the time service of {{ inventory_hostname }} is {{ __base_time_service or 'not managed' }}.
      Set base_time_service to chrony or systemd-timesyncd, or remove base_time_servers.
      {% else %}base_time_servers is {{ base_time_servers | to_json }}. Set it to a list of host names or IP addresses, without ports or options.{% endif %}
    quiet: true
  vars:
    __valid: >-
      {{ base_time_servers is not string
         and base_time_servers | map('string') | reject('match', '(\w[\w.-]*|[0-9a-fA-F]*(:[0-9a-fA-F]*){2,})\Z') | list | length == 0 }}
  when: base_time_servers | length > 0 and not __base_in_container
  tags: [base_install]

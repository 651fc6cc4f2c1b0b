---
# How far a migration is, if there is one. Imported by status.yml, which has asked whether Consul is well.
- name: Check the migration progress
  hosts: "{{ 'status_up_consul_servers[0]' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_subset: [min, network, hardware, virtual] # what every play gathers, as facts are cached
  any_errors_fatal: false
  tasks:
    - name: Report the migration progress if Consul is healthy
      when: __status_said.consul.refusal | default('') | length == 0
      block:
        - name: Read the migration state from Consul
          sutazai.platform.migration_state:
            url: "{{ migration_consul_url | default('http://127.0.0.1:8500') }}"
            prefix: "sutazai/{{ ['migration', migration_name | default('')] | select | join('-') }}"
            token: "{{ platform_consul_management_token | default('') }}"
          register: __status_migration
        - name: Print the status of each migration step
          ansible.builtin.debug:
            msg: "{{ __steps.keys() | zip(__steps.values() | map(attribute='status')) | map('join', ': ') | list }}"
          when: __steps | length > 0
          vars:
            __known: "{{ __status_migration.state.steps | default({}) | dict2items }}"
            __steps: "{{ __known | rejectattr('value.status', 'equalto', 'undone') | items2dict }}"
      rescue:
        - name: Report that the migration state is unavailable
          ansible.builtin.debug:
            msg: "The migration state could not be read from Consul: {{ ansible_failed_result.msg | default('') | sutazai.platform.masked }}"

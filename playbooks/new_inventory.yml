---
# Writes an inventory and generates its secrets; see docs/start/install.md.
#   -e new_inventory=prod -e new_inventory_hosts=a=10.0.0.1,b=10.0.0.2,c=10.0.0.3
- name: Write a new inventory
  hosts: localhost
  connection: local
  gather_facts: false
  become: false
  tasks:
    - name: Fail if the reserved variable hosts is used instead of new_inventory_hosts
      ansible.builtin.fail:
        msg: Nothing was written. `hosts` is reserved by Ansible; list the hosts with -e new_inventory_hosts=a=10.0.0.1,b=10.0.0.2,c=10.0.0.3
      when: query('ansible.builtin.varnames', '^(hosts|new_inventory_host)$') | length > 0

    - name: Write the inventory and generate its secrets
      sutazai.platform.new_inventory:
        path: "{{ new_inventory | default('') }}"
        name: "{{ new_inventory_name | default('') }}"
        hosts: "{{ new_inventory_hosts | default(omit) }}"
        ssh_hosts: "{{ new_inventory_ssh_hosts | default(omit) }}"
        bastion: "{{ new_inventory_bastion | default('') }}"
        user: "{{ new_inventory_user | default('') }}"
        subnet: "{{ new_inventory_subnet | default('') }}"
        vip: "{{ new_inventory_vip | default('') }}"
        address: "{{ new_inventory_address | default('') }}"
        proxy_protocol: "{{ new_inventory_proxy_protocol | default('') }}"
        gateway: "{{ new_inventory_gateway | default('') }}"
        alert_webhook: "{{ new_inventory_alert_webhook | default('') }}"
      register: __new_inventory

    - name: Print the next steps
      ansible.builtin.debug:
        msg: "{{ __lines | select | list }}"
      vars:
        __options: "-i {{ __new_inventory.path | quote }}{{ ' --ask-vault-pass' if __new_inventory.encrypted else '' }}"
        __complete: "{{ __new_inventory.groups | length > 0 }}"
        __hosts: "{{ __new_inventory.groups.values() | flatten | unique }}"
        __lines:
          - "{{ 'Check mode: nothing was written to' if ansible_check_mode else 'The inventory is' }} {{ __new_inventory.path }}."
          - >-
            {{ 'It has one host, ' ~ __hosts[0] ~ ', so it is a trial, not highly available. For more hosts, separate them with commas and no spaces: '
               ~ '-e new_inventory_hosts=a=10.0.0.1,b=10.0.0.2,c=10.0.0.3' if __hosts | length == 1
               else 'It has ' ~ __hosts | length ~ ' hosts: ' ~ __hosts | join(', ') ~ '.' if __hosts else '' }}
          - >-
            {{ 'Its secrets are encrypted with the vault password of this run.' if __new_inventory.encrypted
               else 'Its secrets are not encrypted, so only you can read them, and Git ignores them. To share them, delete group_vars/all/.gitignore '
                    ~ 'after you run: ansible-vault encrypt ' ~ (__new_inventory.path ~ '/group_vars/all/vault.yml') | quote }}
          - Keep the inventory in Git, with its directory .state, in which the installation creates the CA.
          - >-
            {{ 'It has no monitoring. To add it, see the end of hosts.yml.'
               if __complete and 'monitoring' not in __new_inventory.groups else '' }}
          - >-
            {{ '' if __complete else 'Put your hosts into hosts.yml, request_path.yml and observability.yml, your domain and network into '
               ~ 'group_vars/all/main.yml, and a receiver for alerts into group_vars/monitoring.yml.' }}
          - >-
            {{ 'Install the platform: ansible-playbook sutazai.platform.site ' ~ __options if __complete
               else 'Then check it: ansible-playbook sutazai.platform.preflight --tags inventory ' ~ __options }}

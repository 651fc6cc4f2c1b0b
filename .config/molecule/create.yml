---
# Ansible prints a command's output only when it exits, so each slow step is a task.
- name: Create the scenario's hosts
  hosts: localhost
  connection: local
  gather_facts: false
  module_defaults:
    ansible.builtin.command:
      chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      stdin: "{{ molecule_yml.platforms | to_json }}"
  tasks:
    - name: Print the location of the log
      ansible.builtin.debug:
        msg: To follow downloads and builds, run `tail -F .cache/molecule/log/latest.log`.

    - name: Start Docker, and install it if it is missing (step 1 of 5)
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -m, tests.tools.molecule_hosts, docker]
      changed_when: true

    - name: Build the Debian image, which takes minutes unless it is cached (step 2 of 5)
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -m, tests.tools.molecule_hosts, image]
      changed_when: true

    - name: Start the network and the package mirror (step 3 of 5)
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -m, tests.tools.molecule_hosts, mirror]
      changed_when: true

    - name: Download or build the programs, which takes minutes unless they are cached (step 4 of 5)
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -m, tests.tools.molecule_hosts, artifacts]
      changed_when: true

    - name: Start the hosts and wait for SSH (step 5 of 5)
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -m, tests.tools.molecule_hosts, hosts]
      changed_when: true

    - name: Record the hosts' addresses for Molecule
      ansible.builtin.copy:
        content: |
          {{ __instances | to_nice_yaml }}
        dest: "{{ molecule_instance_config }}"
        mode: "0600"
      vars:
        __addresses: "{{ (lookup('file', __shared ~ '/generated.yml') | from_yaml) }}"
        __shared: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/.config/molecule/inventory/group_vars/all"
        __instances: >-
          {%- set found = [] -%}
          {%- for platform in molecule_yml.platforms -%}
          {%- set _ = found.append({'instance': platform.name, 'address': __addresses.molecule_addresses[platform.name], 'user': 'root',
              'port': 22, 'identity_file': __addresses.molecule_directory ~ '/ssh/id_ed25519'}) -%}
          {%- endfor -%}
          {{ found }}

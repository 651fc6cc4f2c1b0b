---
- name: Remove the scenario's hosts
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Remove the containers
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -m, tests.tools.molecule_hosts, destroy]
        chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
        stdin: "{{ molecule_yml.platforms | to_json }}"
      changed_when: true

    - name: Clear Molecule's list of hosts
      ansible.builtin.copy:
        content: "[]\n"
        dest: "{{ molecule_instance_config }}"
        mode: "0600"

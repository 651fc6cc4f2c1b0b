---
- name: Run the health checks of the roles in converge.yml
  hosts: all
  become: true
  tasks:
    - name: Run each role's health check on its hosts
      ansible.builtin.include_role:
        name: "{{ __applied.1 }}"
        tasks_from: verify
      loop: "{{ lookup('file', molecule_scenario_directory ~ '/converge.yml') | from_yaml | subelements('roles') }}"
      loop_control:
        loop_var: __applied
        label: "{{ __applied.1 }}"
      when:
        - inventory_hostname in query('inventory_hostnames', __applied.0.hosts)
        - (playbook_dir ~ '/../../roles/' ~ __applied.1 | split('.') | last ~ '/tasks/verify.yml') is file

- name: Test the hosts over SSH
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Run the testinfra files that MOLECULE_TESTS names
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - -m
          - pytest
          - --quiet
          - --inventory={{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/.config/molecule/inventory
          - --inventory={{ lookup('env', 'MOLECULE_INVENTORY_FILE') | dirname }}
          - tests/e2e/test_{{ item }}.py
        chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      loop: "{{ lookup('env', 'MOLECULE_TESTS') | split }}"
      register: __testinfra
      failed_when: __testinfra.rc != 0 or __testinfra.stdout is not search('[0-9]+ passed') # skipped tests verify nothing
      changed_when: false # the tests leave the configuration as it is

    - name: Print the test results
      ansible.builtin.debug:
        msg: "{{ dict(__testinfra.results | map(attribute='item') | zip(__testinfra.results | map(attribute='stdout_lines') | map('last'))) }}"

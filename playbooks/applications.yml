---
# Deploys the services in the variable `applications`, with their stores, networks and proxies. Does nothing without that variable.
# The edge's routes come from gateway.yml, and must not be more open than the inventory's. See docs/run/deploy.md.
- name: Check the playbook's arguments
  hosts: "{{ lookup('sutazai.platform.within_limits', 'all' if application is defined else []) }}"
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Fail if the run names one application
      ansible.builtin.fail:
        msg: Nothing was changed, because this playbook deploys all applications. For one application, run sutazai.platform.application_release.
      run_once: true

- name: Check that the applications keep their data
  ansible.builtin.import_playbook: parts/applications/check_data.yml
  vars: {__skip_down_hosts: true}
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__skip_down_hosts: true}

- name: Check that the edge protects the applications' routes
  ansible.builtin.import_playbook: parts/applications/check_routes.yml
- name: Deploy the applications' stores
  ansible.builtin.import_playbook: parts/applications/stores.yml
- name: Deploy the applications' services
  ansible.builtin.import_playbook: parts/applications/services.yml

---
# Deploys the applications' stores, networks and proxies.
- name: Check that the applications keep their data
  ansible.builtin.import_playbook: check_data.yml
  vars: {__data_required: true}

- name: Find the hosts that serve applications
  hosts: "{{ ['swarm_managers', 'agents', 'application_redis', 'postgresql', 'rabbitmq', 'volumes'] | sutazai.platform.existing_groups(groups) }}"
  gather_facts: false
  tasks:
    - name: Group the hosts that serve applications
      ansible.builtin.group_by:
        key: "applications_on_{{ item }}"
      loop: "{{ group_names | intersect(['swarm_managers', 'agents', 'application_redis', 'postgresql', 'rabbitmq']) }}"
      when: applications | default([], true) | length > 0
      changed_when: false # a group in memory
      tags: always
    - name: Group the hosts that mount replicated volumes
      ansible.builtin.group_by:
        key: glusterfs_hosts
      when: groups['volumes'] | default([]) | length > 0 and group_names | intersect(['volumes', 'swarm_managers', 'agents']) | length > 0
      changed_when: false # a group in memory
      tags: always

- name: Check the applications' networks before any store changes
  hosts: &nodes "{{ ['applications_on_swarm_managers', 'applications_on_agents'] | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Compare the deployed networks with the inventory
      ansible.builtin.include_role:
        name: sutazai.platform.application_network
        tasks_from: preflight
        apply: {tags: &network [applications, application_network]}
      tags: *network

- name: Deploy the replicated file system
  ansible.builtin.import_playbook: ../converge.yml
  vars: {converge_role: glusterfs, converge_layer: applications, converge_group: glusterfs_hosts, converge_cluster: volumes}

- name: Deploy the applications' Redis servers
  ansible.builtin.import_playbook: ../converge.yml
  vars: {converge_role: application_redis, converge_layer: applications, converge_group: applications_on_application_redis, converge_cluster: application_redis}

- name: Create the applications' databases
  hosts: "{{ 'applications_on_postgresql' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  any_errors_fatal: true
  tasks:
    - name: Create the databases, users and extensions
      ansible.builtin.include_role:
        name: sutazai.platform.application_postgresql
        tasks_from: databases
        apply: {tags: &postgresql [applications, application_postgresql]}
      tags: *postgresql

- name: Create the applications' virtual hosts
  hosts: "{{ 'applications_on_rabbitmq' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  any_errors_fatal: true
  tasks:
    - name: Create the virtual hosts and users
      ansible.builtin.include_role:
        name: sutazai.platform.application_proxy
        tasks_from: rabbitmq
        apply: {tags: &proxy [applications, application_proxy]}
      tags: *proxy

- name: Connect the Swarm's nodes to the applications' stores
  hosts: *nodes
  become: true
  gather_facts: "{{ __gather_facts | default(omit) }}"
  any_errors_fatal: true # a service must not start while one node lacks its isolation
  roles:
    - role: sutazai.platform.application_network
      tags: *network
    - role: sutazai.platform.application_proxy
      tags: *proxy
    - role: sutazai.platform.application_postgresql
      tags: *postgresql

- name: Verify the applications' networks
  ansible.builtin.import_playbook: ../verify.yml
  vars: {verify_role: application_network, verify_hosts: *nodes}
  tags: *network

- name: Verify the applications' store proxies
  ansible.builtin.import_playbook: ../verify.yml
  vars: {verify_role: application_proxy, verify_hosts: *nodes}
  tags: *proxy

- name: Verify the applications' PgBouncers
  ansible.builtin.import_playbook: ../verify.yml
  vars: {verify_role: application_postgresql, verify_hosts: *nodes}
  tags: *postgresql

- name: Schedule the applications' backups
  ansible.builtin.import_playbook: backups.yml

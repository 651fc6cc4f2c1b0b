---
# Deploys the whole platform, one layer at a time. Each layer also has its own playbook.
# Every layer, component and role name is a tag. In the layer playbooks, put tags on listed roles and not on their play: Ansible validates the
# arguments of listed roles under any tag, validation may need facts, and a tagged play gathers facts only for its own tags.
- name: Check the inventory and the hosts
  ansible.builtin.import_playbook: preflight.yml
  vars: &connection
    ansible_pipelining: true # needed to become postgres when the login user is not root
    __skip_down_hosts: true
    __preflight_hosts: all
    # A cluster's new settings can need a restart, which must not happen while the cluster lacks a member.
    __down_groups: "{{ groups['platform_down'] | default([]) | map('extract', hostvars, 'group_names') | flatten }}"
    # base.yml gathers the facts under every tag. Later plays gather them only if some are missing, as with --start-at-task.
    __gather_facts: >-
      {{ omit if hostvars is undefined or ansible_play_hosts_all | map('extract', hostvars) | selectattr('ansible_facts.distribution', 'undefined') | list
         else false }}
- name: Check the stores that this run skips
  ansible.builtin.import_playbook: parts/check_skipped_stores.yml
  vars: *connection
- name: Check that the applications keep their data
  ansible.builtin.import_playbook: parts/applications/check_data.yml
  vars: *connection
- name: Prepare every host
  ansible.builtin.import_playbook: base.yml
  vars: *connection
- name: Configure the firewall
  ansible.builtin.import_playbook: firewall.yml
  vars: *connection
- name: Deploy Consul
  ansible.builtin.import_playbook: discovery.yml
  vars: *connection
  when: "'platform_down' not in groups"
- name: Deploy RabbitMQ
  ansible.builtin.import_playbook: messaging.yml
  vars: *connection
  when: "'rabbitmq' not in __down_groups"
- name: Deploy Redis
  ansible.builtin.import_playbook: cache.yml
  vars: *connection
  when: "'redis' not in __down_groups"
- name: Deploy PostgreSQL
  ansible.builtin.import_playbook: database.yml
  vars: *connection
  when: "'postgresql' not in __down_groups and 'backup' not in __down_groups"
- name: Deploy the gateways and load balancers
  ansible.builtin.import_playbook: gateway.yml
  vars: *connection
- name: Deploy the service mesh
  ansible.builtin.import_playbook: mesh.yml
  vars: *connection
- name: Deploy the image registry
  ansible.builtin.import_playbook: registry.yml
  vars: *connection
- name: Deploy the model servers
  ansible.builtin.import_playbook: models.yml
  vars: *connection
- name: Deploy Chroma, Qdrant and Neo4j
  ansible.builtin.import_playbook: memory.yml
  vars: *connection
- name: Deploy the workers
  ansible.builtin.import_playbook: parts/workers/celery.yml
  vars: *connection
# After the models and the workers, so that a new model and its queue are served before an agent offers the model.
- name: Deploy Docker Swarm and the agents
  ansible.builtin.import_playbook: agents.yml
  vars: *connection
- name: Deploy the autoscaler and Flower
  ansible.builtin.import_playbook: parts/workers/supervision.yml
  vars: *connection
- name: Deploy Fabio
  ansible.builtin.import_playbook: fabio.yml
  vars: *connection
- name: Deploy the applications' stores
  ansible.builtin.import_playbook: parts/applications/stores.yml
  vars: *connection
- name: Deploy monitoring, logs and tracing
  ansible.builtin.import_playbook: observability.yml
  vars: *connection
- name: Copy the backups to the bucket
  ansible.builtin.import_playbook: offsite.yml
  vars: *connection
- name: Check that the edge protects the applications' routes
  ansible.builtin.import_playbook: parts/applications/check_routes.yml
  vars: *connection
  when: not ansible_check_mode # gateway.yml has only reported its changes
# Last, so that a failing application or a lost volume leaves no host without monitoring and backups.
- name: Deploy the applications' services
  ansible.builtin.import_playbook: parts/applications/services.yml
  vars: *connection
- name: Take the first backups
  ansible.builtin.import_playbook: parts/backup/first.yml
  vars: *connection
  tags: first_backup
- name: Run the smoke test
  ansible.builtin.import_playbook: smoke_test.yml
  vars:
    <<: *connection
    # With --limit, other hosts may not be installed yet.
    __smoke_test_wanted: "{{ platform_smoke_test | default(false) | bool and ansible_limit is not defined }}"

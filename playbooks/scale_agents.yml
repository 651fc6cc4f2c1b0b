---
# Scales the Swarm and the workers. New hosts in swarm_managers or agents join. Hosts in swarm_managers_removed or agents_removed leave, even if they
# are down, unless they are still in swarm_managers or agents. Workers stop on hosts in agents_removed that are not in agents, and Flower stops on
# hosts in flower_removed. The playbook is idempotent: if it is interrupted, run it again.
- name: Check that the applications keep their data
  ansible.builtin.import_playbook: parts/applications/check_data.yml
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
- name: Check the hosts' Debian releases
  ansible.builtin.import_playbook: parts/check_releases.yml
  tags: [always]

- name: Allow the new members in every firewall
  ansible.builtin.import_playbook: firewall.yml
  when: __firewall_updated is not defined

- name: Publish the agent image
  ansible.builtin.import_playbook: registry.yml

- name: Add the new Swarm nodes
  ansible.builtin.import_playbook: agents.yml

- name: Prepare the new Swarm nodes for the applications
  ansible.builtin.import_playbook: applications.yml

# Before any ends: what the partitions of a host that leaves need is elsewhere then.
- name: Reassign the work to the remaining workers
  ansible.builtin.import_playbook: workers.yml

- name: Drain the Swarm nodes that are being removed
  hosts: "{{ 'swarm_managers' | sutazai.platform.existing_groups(groups) }}"
  become: true
  tasks:
    - name: Drain the hosts in swarm_managers_removed and agents_removed
      ansible.builtin.include_role:
        name: sutazai.platform.swarm
        tasks_from: remove
      when: groups['swarm_managers_removed'] | default([]) | union(groups['agents_removed'] | default([])) | length > 0

# A host that is gone for good can't be reached, which is no failure here: its node is down, and removed without it.
- name: Stop the services on the removed hosts and leave the Swarm
  hosts: "{{ 'swarm_managers_removed:agents_removed:flower_removed' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  any_errors_fatal: false
  ignore_unreachable: true
  vars:
    __nodes: {removed: [swarm_managers_removed, agents_removed], stay: [swarm_managers, agents]}
    __parts: # the registrar and the applications' stores are needed until the last container has stopped
      - {role: celery, part: retire, removed: [agents_removed], stay: [agents]}
      - {role: flower, part: retire, removed: [flower_removed], stay: [flower]}
      - "{{ {'role': 'autoscaler', 'part': 'retire'} | combine(__nodes) }}"
      - "{{ {'role': 'swarm', 'part': 'leave'} | combine(__nodes) }}"
      - "{{ {'role': 'registrar', 'part': 'retire'} | combine(__nodes) }}"
      - "{{ {'role': 'applications', 'part': 'leave'} | combine(__nodes) }}"
      - "{{ {'role': 'application_proxy', 'part': 'leave'} | combine(__nodes) }}"
      - "{{ {'role': 'application_postgresql', 'part': 'leave'} | combine(__nodes) }}"
      - {role: glusterfs, part: leave, removed: "{{ __nodes.removed }}", stay: "{{ __nodes.stay + ['volumes'] }}"}
      - role: application_backups
        part: leave
        removed: "{{ __nodes.removed }}"
        stay: "{{ __nodes.stay + ['backup', 'postgresql', 'application_redis'] }}"
  tasks:
    - name: Test the connection to the host
      ansible.builtin.ping:
      register: __scale_ping
    - name: Stop each service that this host no longer runs
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ item.role }}"
        tasks_from: "{{ item.part }}"
      loop: "{{ __parts }}"
      loop_control:
        label: "{{ item.role }}"
      when: __scale_ping.ping is defined and group_names | intersect(item.removed) | length > 0 and group_names | intersect(item.stay) | length == 0

- name: Delete the removed nodes from the Swarm
  hosts: "{{ 'swarm_managers' | sutazai.platform.existing_groups(groups) }}"
  become: true
  tasks:
    - name: Delete the nodes from the Swarm's node list
      ansible.builtin.include_role:
        name: sutazai.platform.swarm
        tasks_from: forget
      when: groups['swarm_managers_removed'] | default([]) | union(groups['agents_removed'] | default([])) | length > 0

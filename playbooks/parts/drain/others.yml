---
# Refuses to replace replace_host while one of its clusters doesn't serve without it: each by its own definition of healthy, in which the
# dead member isn't counted. Imported by replace_host.yml.
- name: Check that Consul stays available while the replaced host is down
  hosts: "{{ (groups['consul_servers'] | default([])) | difference([replace_host | default('')]) }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Verify the other Consul servers
      ansible.builtin.include_role:
        name: sutazai.platform.consul
        tasks_from: verify
      vars:
        consul_servers: "{{ groups['consul_servers'] | difference([replace_host]) }}"
        consul_removed_servers: ["{{ replace_host }}"]

- name: Check that RabbitMQ stays available while the replaced host is down
  hosts: "{{ (groups['rabbitmq'] | default([])) | difference([replace_host | default('')]) }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Verify the other RabbitMQ nodes
      ansible.builtin.include_role:
        name: sutazai.platform.rabbitmq
        tasks_from: verify
      vars:
        rabbitmq_members: "{{ groups['rabbitmq'] | difference([replace_host]) }}"
        rabbitmq_removed_members: ["{{ replace_host }}"]
      when: replace_host in groups['rabbitmq']

- name: Check that Redis stays available while the replaced host is down
  hosts: "{{ (groups['redis'] | default([])) | difference([replace_host | default('')]) }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Verify the other Redis nodes
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: spare
      vars:
        redis_spared_member: "{{ replace_host }}"
      when: replace_host in groups['redis']

- name: Check that PostgreSQL stays available while the replaced host is down
  hosts: "{{ (groups['postgresql'] | default([])) | difference([replace_host | default('')]) }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Verify the other Patroni members
      ansible.builtin.include_role:
        name: sutazai.platform.patroni
        tasks_from: verify
      vars:
        patroni_members: "{{ groups['postgresql'] | difference([replace_host]) }}"
        patroni_removed_members: ["{{ replace_host }}"]
      when: replace_host in groups['postgresql']

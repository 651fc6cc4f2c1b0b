---
# The playbook gateway applies this role. Apply the role consul first.
- name: Keep HAProxy stopped while Consul marks its host as outdated
  hosts: load_balancers
  become: true
  vars:
    edge_fence_unit: haproxy
  roles:
    - sutazai.platform.edge_fence

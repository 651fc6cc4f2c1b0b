---
- name: Install the registries
  hosts: registry
  become: true
  roles:
    - sutazai.platform.registry

- name: Form the Swarm
  hosts: swarm_managers:agents
  become: true
  roles:
    - sutazai.platform.docker
    - sutazai.platform.swarm

- name: Install the runtime package and the registrar
  hosts: swarm_managers:agents
  become: true
  roles:
    - sutazai.platform.runtime
    - sutazai.platform.registrar

- name: Deploy the agents
  hosts: swarm_managers:agents
  become: true
  roles:
    - sutazai.platform.agent

- name: Install the Celery workers
  hosts: agents
  become: true
  roles:
    - sutazai.platform.celery

- name: Install the autoscaler
  hosts: swarm_managers:agents
  become: true
  roles:
    - sutazai.platform.autoscaler

- name: Install Flower
  hosts: flower
  become: true
  roles:
    - sutazai.platform.flower

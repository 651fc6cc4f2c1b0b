---
- name: Remove the agents, so that no node has their image
  hosts: molecule-platform-2:agents
  become: true
  gather_facts: false
  tasks:
    - name: Remove the agents' service
      sutazai.platform.swarm_service:
        name: ai-agent
        state: absent
      when: "'swarm_managers' in group_names"

    - name: Remove the images when their containers have stopped
      ansible.builtin.command:
        argv: [sh, -c, 'docker image prune --all --force && test -z "$(docker images --quiet)"']
      register: __pruned
      until: __pruned.rc == 0
      retries: 60
      delay: 2
      changed_when: true

# What the role agent does with agent_image_source: registry, as far as the registry is concerned.
- name: Get an image from the registry
  hosts: molecule-platform-2
  become: true
  gather_subset: [min, network, hardware, virtual]
  vars:
    __name: "registry.service.consul:5000/{{ agent_image }}"
  tasks:
    - name: Have the manager get it
      sutazai.platform.docker_image: &image
        name: "{{ __name }}"
        username: reader
        password: "{{ registry_password }}"
        keep_versions: 1
      register: __got

    - name: Ask again
      sutazai.platform.docker_image: *image
      register: __again

    - name: Run a task on the worker, which has no image
      sutazai.platform.swarm_service: &service
        name: sleeper
        image: "{{ __got.reference }}"
        registry_username: reader
        registry_password: "{{ registry_password }}"
        command: [sleep, infinity]
        init: true
        constraints: [node.role == worker]
        wait_seconds: 300
      register: __made

    - name: Compare it
      sutazai.platform.swarm_service: *service
      register: __compared

    - name: Read what the engine tells of it
      ansible.builtin.command:
        argv: [docker, service, inspect, sleeper]
      register: __told
      changed_when: false # only reads

    - name: Judge
      ansible.builtin.assert:
        that:
          - __got.changed and __got.reference is match('registry.service.consul:5000/sutazai/agent@sha256:[0-9a-f]{64}$')
          - not __again.changed and __again.reference == __got.reference
          - __made.created and __made.running == 1
          - not __compared.changed
          - registry_password not in __told.stdout

    - name: Take the service away
      sutazai.platform.swarm_service:
        name: sleeper
        state: absent

- name: Do without one of the registries
  hosts: molecule-platform-1
  become: true
  gather_facts: false
  tasks:
    - name: Stop it
      ansible.builtin.systemd_service:
        name: docker-registry
        state: stopped

- name: Get the image from the other one
  hosts: agents
  become: true
  gather_facts: false
  tasks:
    - name: Forget the image
      ansible.builtin.command:
        argv: [sh, -c, "docker rm --force $(docker ps --all --quiet); docker rmi --force $(docker images --quiet)"]
      changed_when: true

    - name: Get it
      sutazai.platform.docker_image:
        name: "registry.service.consul:5000/{{ agent_image }}"
        username: reader
        password: "{{ registry_password }}"
      register: __got

    - name: Ask with another password
      sutazai.platform.docker_image:
        name: "registry.service.consul:5000/{{ agent_image }}"
        username: reader
        password: not-the-password
      register: __refused
      failed_when: __refused is not failed

    - name: Judge
      ansible.builtin.assert:
        that:
          - __got.changed
          - __refused.msg is search('unauthorized|no basic auth credentials|401')

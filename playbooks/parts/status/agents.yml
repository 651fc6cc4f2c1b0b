---
# How the Swarm, workers and autoscaler are. One manager speaks for the Swarm; of the others each host is asked. Imported by status.yml, which
# groups the hosts that answer.
- name: Check the Swarm
  hosts: "{{ 'status_up_swarm_managers[0]' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_subset: [min, network, hardware, virtual] # what every play gathers, as facts are cached
  any_errors_fatal: false
  tasks:
    - name: Query the Swarm's health
      ansible.builtin.include_tasks: ../tasks/status_ask.yml
      vars:
        status_component: swarm
        status_role: swarm
        swarm_health_timeout_seconds: 0
        status_says:
          info:
            healthy: "{{ __swarm_health.healthy | default(false) }}"
            problems: "{{ __swarm_health.problems | default([]) + __swarm_health.unlisted | default([]) }}"
            leader: "{{ __status_nodes | selectattr('leader') | map(attribute='hostname') | first | default('') }}"
          detail:
            managers: "{{ __status_nodes | selectattr('role', 'equalto', 'manager') | map(attribute='hostname') | sort }}"
            nodes: "{{ dict(__status_nodes | map(attribute='hostname') | zip(__status_nodes | map(attribute='state'))) }}"
        __status_nodes: "{{ __swarm_health.nodes | default([]) }}"

- name: Check the workers
  hosts: "{{ 'status_up_agents' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_subset: [min, network, hardware, virtual] # what every play gathers, as facts are cached
  any_errors_fatal: false
  tasks:
    - name: Query the health of this host's workers
      ansible.builtin.include_tasks: ../tasks/status_ask.yml
      vars:
        status_component: workers
        status_role: celery
        celery_wait_seconds: 0
        status_says:
          detail: {up: "{{ __celery_names | reject('in', __status_silent) | list }}", of: "{{ __celery_names | length }}"}
        # Each line begins with the unit of a worker that doesn't answer.
        __status_silent: >-
          {{ (__celery_asked.stdout_lines | select('match', 'celery-worker@') | map('split') | map('first') | map('split', '@') | map('last') | list)
             if __celery_asked.rc | default(1) == 0 or __celery_asked.stdout | default('') else __celery_names }}

- name: Check the autoscaler
  hosts: "{{ 'status_up_swarm_managers:status_up_agents' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_subset: [min, network, hardware, virtual] # what every play gathers, as facts are cached
  any_errors_fatal: false
  tasks:
    - name: Query the health of this host's autoscaler
      ansible.builtin.include_tasks: ../tasks/status_ask.yml
      vars:
        status_component: autoscaler
        status_role: autoscaler
        autoscaler_wait_seconds: 0
        status_says:
          leader: "{{ __status_metrics is search('(?m)^sutazai_autoscaler_leader 1') }}"
          # Of each service and pool of workers: how many it should have. Only the one that decides knows.
          detail: "{{ dict(__status_wanted | map('first') | zip(__status_wanted | map('last') | map('int'))) }}"
        __status_metrics: "{{ __autoscaler_metrics.content | default('') }}"
        __status_wanted: "{{ __status_metrics | regex_findall('(?m)^sutazai_autoscaler_replicas.service=\"(.+)\". ([1-9][0-9]*)') }}"
      when: groups['swarm_managers'] is defined

---
- name: Read the application and the old containers
  ansible.builtin.import_tasks: report.yml

- name: Stop the application before it loses its relays
  ansible.builtin.include_tasks: platform.yml
  vars: {__migration_state: stopped}
  when: __migration_back and migration_step.name == 'relay'

- name: Install or remove the store relays on each Swarm host
  ansible.builtin.include_tasks:
    file: "relay/{{ 'remove' if __migration_back or migration_step.name == 'end' else 'install' }}.yml"
    apply: {delegate_to: "{{ __migration_swarm_host }}"}
  loop: "{{ __migration_swarm_hosts }}"
  loop_control: {loop_var: __migration_swarm_host}
  when: not ansible_check_mode

- name: Start the application next to the old containers
  ansible.builtin.include_tasks: platform.yml
  vars: {__migration_state: started}
  when: not __migration_back and migration_step.name == 'relay' and not __migration_one_sided

# Connections that are older than the relays lead to the new stores, which are read-only.
- name: Restart the application's services
  ansible.builtin.command:
    argv: [docker, service, update, --force, --quiet, "{{ item }}"]
  delegate_to: "{{ __migration_manager }}"
  loop: >-
    {{ __migration_target.services | rejectattr('swarm.mode', 'eq', 'job') | map(attribute='swarm.name')
       | reject('in', __migration_services.stopped_services) }}
  timeout: 900
  register: __migration_restart
  until: "'out of sequence' not in __migration_restart.stderr | default('')" # Swarm changed the service's status meanwhile
  retries: 5
  delay: 1
  changed_when: true
  when: not __migration_back and migration_step.name == 'relay' and __migration_relays | length > 0

- name: Delete the list of the stopped containers
  ansible.builtin.file: {path: "{{ __migration_stopped_file }}", state: absent}
  delegate_to: "{{ __migration_docker_name }}"
  when: migration_step.name == 'end'

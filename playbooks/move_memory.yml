---
# Moves agent memory from Chroma to PostgreSQL while agents read and write (docs/run/workers.md#agent-memory). If the run is interrupted, run it again.
- name: Check the settings for the move
  hosts: "{{ lookup('sutazai.platform.within_limits', groups['agents'] | default([])) }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Fail unless every worker takes part in the move
      ansible.builtin.assert:
        that: item.holds
        fail_msg: "{{ item.otherwise }}"
        quiet: true
      loop:
        - holds: "{{ celery_memory_store | default('chroma') == 'chroma_to_postgresql' }}"
          otherwise: celery_memory_store is {{ celery_memory_store | default('chroma') }}. Set it to chroma_to_postgresql in the inventory.
        - holds: "{{ celery_memory_password | default('') | length > 0 }}"
          otherwise: celery_memory_password is not set. Add a new password to the vault.
        - holds: "{{ ansible_limit is not defined and ansible_run_tags | list == ['all'] and ansible_skip_tags | length == 0 }}"
          otherwise: The move must reconfigure every worker. Run sutazai.platform.move_memory without --limit, --tags and --skip-tags.
      when: not item.holds
      tags: [always]

- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml

- name: Create the memory database
  ansible.builtin.import_playbook: database.yml
  vars: {ansible_pipelining: true} # needed to become postgres when the login user is not root
- name: Configure the workers for both stores
  ansible.builtin.import_playbook: workers.yml

- name: Move the agents' memory
  hosts: "{{ groups['agents'] | default([]) }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # A worker with the previous settings would still write to Chroma.
    - name: Fail if a worker host failed or is unreachable
      ansible.builtin.assert:
        that: groups['agents'] | difference(ansible_play_hosts) | length == 0
        fail_msg: >-
          No memory was moved, because the workers on {{ groups['agents'] | difference(ansible_play_hosts) | join(', ') }} may have the previous settings.
          Fix these hosts and run sutazai.platform.move_memory again.
        quiet: true

    - name: Move the memory from the first worker host
      ansible.builtin.include_role:
        name: sutazai.platform.celery
        tasks_from: move_memory
      when: inventory_hostname == groups['agents'][0]

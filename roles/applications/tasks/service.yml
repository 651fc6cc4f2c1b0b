---
- name: Check the nodes outside this run
  ansible.builtin.include_tasks: others.yml
  when: __applications_deploys and __applications_outside | length > 0

- name: Prepare the replicated volumes
  ansible.builtin.include_tasks: volumes.yml
  when: groups['volumes'] | default([]) | length > 0 and __applications_managers_in_play | length > 0 and __applications_release is undefined

- name: Create, update or remove the services of each application
  sutazai.platform.application_services:
    wait_seconds: "{{ applications_deploy_seconds }}"
    parallel_services: "{{ applications_parallel_services }}"
    nodes: "{{ __applications_prepared }}"
    down: "{{ __applications_down_addresses }}"
    abandon: "{{ __applications_abandon }}"
    release: "{{ __applications_release is defined }}"
    endpoint_mode: "{{ applications_endpoint_mode }}"
    ipvs: >-
      {{ dict(ansible_play_hosts | map('extract', hostvars, 'platform_address')
              | zip(ansible_play_hosts | map('extract', hostvars, ['__applications_files', 'ipvs']))) }}
  module_defaults:
    sutazai.platform.application_services: >-
      {{ __applications_plan | selectattr('name', 'eq', item) | first
         | sutazai.platform.application_deployment(__applications_all_mounts, __applications_all_images, __applications_logins[item]) }}
  loop: "{{ __applications_plan | sort(attribute='state') | map(attribute='name') | list }}" # absent ones first, to free their resources
  when: __applications_deploys
  register: __applications_deployed
  # failure.yml reports the deployment's own errors, with the containers' output.
  failed_when: __applications_deployed is failed and __applications_deployed.failed_tasks is undefined

- name: Report the failed services
  ansible.builtin.include_tasks: failure.yml
  when: __applications_failures | length > 0

# Without a manager in the play, no service was changed or removed.
- name: Delete the unused networks, volumes, files and images
  when: __applications_managers_in_play | length > 0
  block:
    - name: Remove the networks of absent applications
      ansible.builtin.include_role:
        name: sutazai.platform.application_network
        tasks_from: remove
      when: __applications_absent | length > 0

    - name: Delete the volumes of absent applications
      sutazai.platform.application_volumes:
        names: "{{ __applications_absent | selectattr('delete_data') | map(attribute='name') | list }}"
      when: __applications_absent | selectattr('delete_data') | list | length > 0

    - name: Delete the replicated volumes of absent applications
      sutazai.platform.application_directories:
        step: delete
        names: "{{ __applications_absent | selectattr('delete_data') | map(attribute='name') | list }}"
      when: __applications_deploys and groups['volumes'] | default([]) | length > 0 and __applications_absent | selectattr('delete_data') | list | length > 0

    - name: List the files and images that the services and their rollbacks need
      sutazai.platform.application_usage_info:
      register: __applications_usage
      when: __applications_deploys

    - name: Delete the unused files and images
      sutazai.platform.application_cleanup:
        names: "{{ __applications_plan | map(attribute='name') | list }}"
        keep: >-
          {{ hostvars[__applications_manager]['__applications_usage'].used + __applications_new_mounts | map(attribute='source') | list
             + __applications_pulled.images | map(attribute='id') | list }}
        directory: "{{ applications_directory }}"
        registry: "{{ applications_registry_name }}"

    - name: Delete the old built images from the registry
      sutazai.platform.application_registry_cleanup:
        names: "{{ __applications_plan | map(attribute='name') | list }}"
        keep: "{{ hostvars[__applications_manager]['__applications_usage'].used }}"
        registry: "{{ applications_registry_name }}"
      delegate_to: "{{ item }}"
      loop: "{{ __applications_uploads | map(attribute='host') | unique }}"

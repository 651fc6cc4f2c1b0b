---
- name: Install the NFS client
  sutazai.platform.packages:
    name: [nfs-common]
  when: __applications_volume_types | intersect(['nfs', 'nfs4']) | length > 0

- name: Copy the mounted files and the image archives
  sutazai.platform.application_files:
  module_defaults:
    sutazai.platform.application_files: "{{ __applications_files_options }}"
  register: __applications_files

- name: Select the images on one manager
  run_once: true # noqa: run-once[task] - all nodes must get the same images
  block:
    - name: Build the images that the registry lacks
      sutazai.platform.application_builds:
        applications: "{{ __applications_plan }}"
        registry: "{{ applications_registry_name }}"
        registry_urls: "{{ __applications_registry_urls }}"
        ca_file: "{{ applications_tls_ca_file }}"
        logins: "{{ __applications_logins }}"
        network: "{{ applications_build_network }}"
        protected_directory: "{{ applications_state_directory }}"
        timeout_seconds: "{{ applications_image_timeout_seconds }}"
      delegate_to: "{{ __applications_manager }}"
      register: __applications_built
      when: __applications_services | selectattr('build') | list | length > 0

    - name: Pin the version of each image
      sutazai.platform.application_images:
        images: "{{ __applications_files.images }}"
        directory: "{{ applications_directory }}"
        logins: "{{ __applications_logins }}"
        timeout_seconds: "{{ applications_image_timeout_seconds }}"
      delegate_to: "{{ __applications_manager }}"
      register: __applications_pinned
      when: __applications_files.images | length > 0

- name: Publish the built images
  ansible.builtin.include_tasks: publish.yml
  when: __applications_built.uploads | default([]) | length > 0

- name: Pull the missing images
  sutazai.platform.application_images:
    images: "{{ __applications_pinned.images | default([]) + __applications_built_images }}"
    directory: "{{ applications_directory }}"
    logins: "{{ __applications_logins }}"
    timeout_seconds: "{{ applications_image_timeout_seconds }}"
  register: __applications_pulled

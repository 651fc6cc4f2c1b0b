---
- name: Query the nodes outside this run
  check_mode: true
  diff: false
  any_errors_fatal: false # otherwise an unreachable host ends the play, even if it is ignored
  ignore_unreachable: true # the last task decides
  block:
    - name: Find the files that the other nodes lack
      sutazai.platform.application_files:
      module_defaults:
        sutazai.platform.application_files: "{{ __applications_files_options }}"
      delegate_to: "{{ item }}"
      loop: "{{ __applications_outside }}"
      register: __applications_other_files
      changed_when: false # only compares

    # A node pulls an image with a digest itself, when Swarm starts a task there.
    - name: Find the images that the other nodes lack and cannot pull
      sutazai.platform.application_images:
        images: "{{ __applications_all_images | selectattr('reference', 'match', 'sha256:') | unique }}"
        logins: {}
      delegate_to: "{{ item }}"
      loop: "{{ __applications_outside }}"
      register: __applications_other_images
      changed_when: false # only compares

- name: List the files and images that the services already use
  sutazai.platform.application_usage_info:
  register: __applications_used_before

- name: Fail if a node outside this run lacks a file or an image
  ansible.builtin.assert:
    that: __lacking | length == 0 and (__down | length == 0 or __new | length == 0)
    quiet: true
    fail_msg: >-
      No service was changed, because
      {{ __lacking | join(', ') ~ ' lacks files or images of the applications. Run the playbook without --limit.' if __lacking
         else __down | join(', ') ~ ' is unreachable and cannot receive the new files or images. Start the host, or remove it from the Swarm.' }}
  vars:
    __results: "{{ __applications_other_files.results + __applications_other_images.results }}"
    __down: "{{ __results | select('unreachable') | map(attribute='item') | unique }}"
    __lacking: >-
      {{ (__results | selectattr('missing_versions', 'defined') | selectattr('missing_versions') | list
          + __results | selectattr('missing', 'defined') | selectattr('missing') | list) | map(attribute='item') | unique }}
    __new: >-
      {{ (__applications_new_mounts | map(attribute='source') | list
          + __applications_all_images | map(attribute='reference') | select('match', 'sha256:') | list)
         | difference(__applications_used_before.used) }}

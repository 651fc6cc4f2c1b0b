---
- name: Publish the images on every registry host
  block:
    - name: Copy the built images to the registry hosts
      ansible.builtin.copy:
        src: "{{ item.archive }}"
        dest: "{{ __applications_upload_path }}"
        mode: "0600"
        decrypt: false
      diff: false
      delegate_to: "{{ item.host }}"
      loop: "{{ __applications_built.uploads }}"
      loop_control: &label {label: "{{ item.name }}"}

    - name: Push the built images to the registry
      sutazai.platform.registry_image:
        name: "{{ item.name }}"
        path: "{{ __applications_upload_path }}"
        url: "{{ __applications_registry_urls[item.host] }}"
        publish_unit: sutazai-registry-publish
        publish_address: "127.0.0.1:{{ hostvars[item.host]['registry_publish_port'] | default(5001) }}"
        auth_file: /etc/sutazai/registry/auth.json
        ca_file: "{{ applications_tls_ca_file }}"
      delegate_to: "{{ item.host }}"
      loop: "{{ __applications_built.uploads }}"
      loop_control: *label
  always:
    - name: Delete the copied archives
      ansible.builtin.file:
        path: "{{ __applications_upload_path }}"
        state: absent
      delegate_to: "{{ item.host }}"
      loop: "{{ __applications_built.uploads }}"
      loop_control: *label

- name: Read the digests of the published images
  sutazai.platform.application_builds: "{{ __applications_build_options }}"
  check_mode: true
  delegate_to: "{{ __applications_manager }}"
  register: __applications_published
  changed_when: false # only compares

- name: Fail if a registry host lacks a built image
  ansible.builtin.assert:
    that: __lacking | length == 0
    quiet: true
    fail_msg: >-
      The registry hosts do not have the same image for {{ __lacking | join(', ') }}. No service was changed. If a build context changed during this
      run, run the playbook again.
  vars:
    __lacking: "{{ __applications_published.images | rejectattr('reference') | map(attribute='name') | list }}"

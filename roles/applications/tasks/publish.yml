---
- name: Push the built images to every registry host
  sutazai.platform.registry_image:
    name: "{{ item.name }}"
    path: "{{ item.archive }}"
    remote_src: false
    url: "{{ __applications_registry_urls[item.host] }}"
    publish_unit: sutazai-registry-publish
    publish_address: "127.0.0.1:{{ hostvars[item.host]['registry_publish_port'] | default(5001) }}"
    auth_file: /etc/sutazai/registry/auth.json
    ca_file: "{{ applications_tls_ca_file }}"
  delegate_to: "{{ item.host }}"
  loop: "{{ __applications_uploads }}"
  loop_control: {label: "{{ item.name }}"}
  register: __applications_pushed
  any_errors_fatal: true # a node may pull from any registry host

- name: Fail if the registry hosts have different images
  ansible.builtin.assert:
    that: __lacking | length == 0
    quiet: true
    fail_msg: >-
      The registry hosts do not have the same image for {{ __lacking | join(', ') }}. No service was changed. Change a file in the build context,
      and run the playbook again.
  run_once: true # noqa: run-once[task] - it compares all hosts' results
  vars:
    __lacking: "{{ __applications_built_images | rejectattr('reference') | map(attribute='name') | list }}"

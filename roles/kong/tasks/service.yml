---
- name: Start Kong
  sutazai.platform.clustered_service:
    name: kong
    restart_paths: "{{ __kong_restart_paths }}"
  register: __kong_service

- name: Wait until the Kong Admin API responds
  ansible.builtin.uri:
    url: "{{ __kong_admin_url }}/status"
    use_proxy: false
  register: __kong_admin
  until: __kong_admin is succeeded
  retries: "{{ kong_wait_seconds }}"
  delay: 1
  when: not ansible_check_mode # where it may not have been installed yet

# A Kong that has just started has read the file, and answers that nothing is new.
- name: Apply the Kong configuration
  when: not ansible_check_mode
  block:
    - name: Load the routes into Kong
      ansible.builtin.uri:
        url: "{{ __kong_admin_url }}/config?check_hash=1"
        method: POST
        body_format: json
        body:
          config: "{{ __kong_declared }}"
        status_code: [201, 304]
        use_proxy: false
      no_log: true # the body has the key digests
      register: __kong_loaded
      changed_when: __kong_loaded.status == 201
  rescue:
    - name: Report why Kong did not load the routes
      ansible.builtin.fail:
        msg: >-
          Kong on {{ inventory_hostname }} did not load the routes:
          {{ __kong_loaded.json.message | default(__kong_loaded.msg) | default('no response') | regex_replace('[0-9a-f]{64}', '<key digest>') }}

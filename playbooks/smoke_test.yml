---
# Sends one authenticated request to each load balancer address and prints how to connect. site.yml runs it last if platform_smoke_test is true.
- name: Send a request through the whole platform
  hosts: "{{ 'load_balancers' | sutazai.platform.existing_groups(groups) if groups['agents'] | default([]) else [] }}"
  become: false
  gather_facts: false
  run_once: true
  tags: smoke_test
  vars:
    __balancers: "{{ groups['load_balancers'] | reject('in', groups['platform_down'] | default([])) | map('extract', hostvars, 'platform_address') | list }}"
    __addresses: "{{ [platform_vip] if platform_vip | default('', true) else __balancers }}"
    __port: "{{ '' if haproxy_port | default(443) | int == 443 else ':' ~ haproxy_port }}"
    __urls: >-
      {{ [platform_edge_url.rstrip('/')] if platform_edge_url | default('', true) else [__edge_url] if __from_controller
         else ['https://'] | product(__addresses, [__port]) | map('join') | list }}
    __own_certificate: "{{ haproxy_tls_cert_file is defined or __urls[0] | urlsplit('hostname') in haproxy_acme_names | default([]) }}"
    # No host sends a request to this URL, because many providers' load balancers cannot serve their own backends.
    __edge_url: "{{ 'https://' ~ platform_edge_address ~ __port if platform_edge_address | default('') else '' }}"
    __edge_has_own_certificate: "{{ haproxy_tls_cert_file is defined or platform_edge_address | default('') in haproxy_acme_names | default([]) }}"
    __from_controller: "{{ __edge_url != '' and haproxy_tls_cert_file is defined and not platform_edge_url | default('', true) }}"
    __task: {tenant_id: 1, agent_id: smoke-test, prompt: "What is the capital of France?"}
    __key: "{{ gateway_api_key | default('') }}"
    __key_path: "{{ platform_api_key_file | default('', true) | expanduser if __key else '' }}"
    # A clone of the inventory lacks the file's directory, and gets no plain copy of the key.
    __key_file: "{{ __key_path if (__key_path | dirname or '.') is directory else '' }}"
    __ca_file: "{{ pki_state_directory | default(platform_state_directory ~ '/pki') | expanduser }}/ca.crt"
  tasks:
    - name: Skip the smoke test if it is disabled or the run is in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode or not __smoke_test_wanted | default(true) | bool

    - name: Write the API key to a file on the controller
      ansible.builtin.copy:
        content: "{{ __key }}\n"
        dest: "{{ __key_file }}"
        mode: "0600"
      delegate_to: localhost
      no_log: true
      when: __key_file | length > 0

    # Every retry has the same task id, so a slow first response does not queue more work for the model.
    - name: Generate the task IDs
      ansible.builtin.set_fact:
        __smoke_test_run: "{{ now(utc=true).isoformat() }}"

    - name: Send the request and wait for the model's response
      block:
        - name: Send the smoke test request
          ansible.builtin.uri:
            url: "{{ item }}/v1/tasks"
            method: POST
            headers: "{{ {'Prefer': 'wait=20'} | combine({'Authorization': 'Bearer ' ~ __key} if __key else {}) }}"
            body_format: json
            body: "{{ __task | combine({'task_id': (__smoke_test_run ~ item) | to_uuid}) }}"
            ca_path: "{{ omit if __own_certificate else platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
            use_proxy: false
            timeout: 40
            status_code: [200, 400, 401, 403, 404, 422] # a retry would not change these
          loop: "{{ __urls }}"
          delegate_to: "{{ 'localhost' if __from_controller else omit }}"
          register: __smoke_test
          until: __smoke_test is succeeded
          retries: 12
          delay: 3
          no_log: true # the key is in a header
      rescue:
        - name: Suppress the error output, which contains the API key
          ansible.builtin.meta: noop

    - name: Fail if the model did not respond
      ansible.builtin.assert:
        that: __smoke_test.results[index].json.status | default('') == 'done'
        quiet: true
        fail_msg: >-
          The platform is installed, but POST {{ item }}/v1/tasks did not return a finished task. Status: {{ __response.status | default('none') }}.
          Response: {{ __response.json | default(__response.msg | default('none')) }}.
          {{ 'Check that gateway_api_key belongs to a consumer in gateway_routes that may use tenant 1.' if __response.status | default(0) in [401, 403]
             else 'Check that the controller reaches that address, or set platform_edge_url to a URL that the hosts reach.' if __from_controller
             else 'Set platform_edge_url to a name in haproxy_tls_cert_file.' if __own_certificate and platform_edge_url is not defined
             else 'The playbook sutazai.platform.status shows which component is unhealthy.' }}
      loop: "{{ __urls }}"
      loop_control: {index_var: index}
      vars:
        __response: "{{ __smoke_test.results[index] }}"

    - name: Connect to platform_edge_address from the controller
      ansible.builtin.uri:
        url: "{{ __edge_url }}/v1/models"
        ca_path: "{{ omit if __edge_has_own_certificate else __ca_file }}"
        use_proxy: false
        timeout: 10
        status_code: "{{ [-1] + range(200, 600) | list }}" # the closing message reports a failure
      delegate_to: localhost
      register: __smoke_test_edge
      when: __edge_url | length > 0

    - name: Print how to connect
      sutazai.platform.display_text:
        lines: "{{ lookup('ansible.builtin.template', 'parts/connect.txt.j2').splitlines() }}"
      vars:
        __response: "{{ __smoke_test.results[0].json }}"

- name: Repeat the list of the hosts that site has skipped
  hosts: "{{ 'all' | sutazai.platform.existing_groups(groups) if 'platform_down' in groups else [] }}"
  gather_facts: false
  tags: [always]
  tasks:
    - name: Name the hosts that the run has skipped
      ansible.builtin.import_tasks: parts/tasks/name_down_hosts.yml

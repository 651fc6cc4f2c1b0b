---
# A failed reload keeps the previous configuration without an error.
- name: Wait until the applications' relay runs the current configuration
  ansible.builtin.uri:
    url: "http://127.0.0.1:{{ fabio_relay_port }}/configuration"
    use_proxy: false
    return_content: true
  register: __fabio_relay
  until: __fabio_relay.content | default('') == __fabio_relay_version
  retries: "{{ fabio_wait_seconds }}"
  delay: 1

- name: Read Fabio's routes to the applications' relay
  ansible.builtin.uri:
    url: "{{ __fabio_relay_key_url }}?raw"
    headers: &token {X-Consul-Token: "{{ __fabio_token.tokens[__fabio_token_name].secret_id }}"}
    status_code: [200, 404]
    use_proxy: false
    return_content: true
  register: __fabio_stored_routes
  no_log: true

- name: Write Fabio's routes to the applications' relay
  ansible.builtin.uri:
    url: "{{ __fabio_relay_key_url }}"
    method: PUT
    headers: *token
    body: "{{ __fabio_relay_routes }}"
    use_proxy: false
  changed_when: true
  when: __fabio_stored_routes.content | default('') != __fabio_relay_routes
  no_log: true

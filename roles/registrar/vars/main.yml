---
__registrar_user: sutazai-registrar
__registrar_configuration: /etc/sutazai/registrar
__registrar_settings_file: "{{ __registrar_configuration }}/registrar.env"
__registrar_unit: /etc/systemd/system/sutazai-registrar.service
__registrar_program: /opt/sutazai-runtime/current/bin/sutazai-registrar
__registrar_url: http://127.0.0.1:8500
__registrar_api_host: "{{ inventory_hostname | sutazai.platform.consul_server_for(registrar_consul_servers, groups) }}"
__registrar_token_name: "registrar/{{ inventory_hostname }}"
__registrar_policy:
  name: "registrar-{{ inventory_hostname | regex_replace('[^A-Za-z0-9_-]', '-') }}"
  description: "The registrar on {{ inventory_hostname }}"
  rules: "{{ lookup('sutazai.platform.template', 'policy.hcl.j2') }}"
__registrar_files:
  - {path: "{{ __registrar_configuration }}", state: directory, group: "{{ __registrar_user }}", mode: "0750"}
  - path: "{{ __registrar_settings_file }}"
    content: "{{ lookup('sutazai.platform.template', 'registrar.env.j2') }}"
    group: "{{ __registrar_user }}"
    mode: "0640"
  - "{{ __registrar_token_here }}"
  - path: "{{ __registrar_unit }}"
    content: "{{ lookup('sutazai.platform.template', 'unit.service.j2') }}"
__registrar_token_here:
  path: "{{ __registrar_configuration }}/consul.token"
  content: "{{ __registrar_token.tokens[__registrar_token_name].secret_id }}"
  owner: "{{ __registrar_user }}"
  mode: "0600"
# As the registrar notes in Consul by which token it has registered something.
__registrar_token_mark: "{{ (__registrar_token.tokens[__registrar_token_name].secret_id | hash('sha256'))[:16] }}"
# The token is read at each use.
__registrar_restart_paths: [/opt/sutazai-runtime/current, "{{ __registrar_settings_file }}", "{{ __registrar_unit }}"]

---
# PostgreSQL may listen on 0.0.0.0:5432 on the same host, so the role application_network redirects the gateway's port 5432 to this port.
__application_postgresql_port: 15432
# The name of the system user, and of the template units. An instance is named after its gateway address.
__application_postgresql_name: sutazai-application-postgresql
__application_postgresql_directory: /etc/sutazai/application-postgresql
__application_postgresql_socket_directory: /run/sutazai-application-postgresql
__application_postgresql_unit_path: /etc/systemd/system/{{ __application_postgresql_name }}@
__application_postgresql_bookworm: "{{ ansible_facts['distribution_major_version'] | int < 13 }}"
__application_postgresql_member_addresses: >-
  {{ dict(application_postgresql_members | zip(application_postgresql_members | map('extract', hostvars, 'platform_address'))) }}
__application_postgresql_paths: "{{ __application_postgresql_found.files | map(attribute='path') | list }}"
__application_postgresql_instances: "{{ __application_postgresql_paths | select('match', __application_postgresql_directory ~ '/') | map('basename') | list }}"
# An instance's directory belongs to the system user's group, so the user exists too.
__application_postgresql_installed: >-
  {{ __application_postgresql_instances | length > 0
     and ['/usr/sbin/pgbouncer', '/usr/lib/python3/dist-packages/psycopg2'] is subset(__application_postgresql_paths) }}

__application_postgresql_files: >-
  {%- set private = {'group': __application_postgresql_name, 'mode': '0640'} -%}
  {%- set files = [
    {'path': __application_postgresql_unit_path ~ '.socket', 'content': lookup('sutazai.platform.template', 'pgbouncer.socket.j2')},
    {'path': __application_postgresql_unit_path ~ '.service', 'content': lookup('sutazai.platform.template', 'pgbouncer.service.j2')},
    {'path': application_postgresql_tls_reload_directory ~ '/application-postgresql', 'mode': '0755',
     'content': lookup('sutazai.platform.template', 'reload-certificates.j2')},
    {'path': __application_postgresql_directory, 'state': 'directory', 'mode': '0755'}] -%}
  {%- for gateway, store in __application_postgresql_stores.items() -%}
    {%- set directory = __application_postgresql_directory ~ '/' ~ gateway -%}
    {%- set values = {'store': store, 'directory': directory} -%}
    {%- set _ = files.extend([
      dict(private, path=directory, state='directory', mode='0750'),
      dict(private, path=directory ~ '/userlist.txt', content=lookup('ansible.builtin.template', 'userlist.txt.j2', template_vars=values)),
      dict(private, path=directory ~ '/pgbouncer.ini', content=lookup('ansible.builtin.template', 'pgbouncer.ini.j2', template_vars=values))]) -%}
  {%- endfor -%}
  {{ files }}

---
__applications_managers_in_play: "{{ applications_managers | select('in', ansible_play_hosts) | list }}"
__applications_manager: "{{ (__applications_managers_in_play + applications_managers) | first }}"
__applications_deploys: "{{ inventory_hostname == __applications_manager }}"
__applications_down: "{{ groups['platform_down'] | default([]) }}"
__applications_down_addresses: "{{ applications_nodes | intersect(__applications_down) | map('extract', hostvars, 'platform_address') | list }}"
__applications_abandon: "{{ [abandon_data | default([])] | flatten | map('split', ',') | flatten | select | list }}"
__applications_outside: "{{ applications_nodes | reject('in', ansible_play_hosts + __applications_down) | list }}"
# If tags leave out the networks or the proxies, a new node must not get tasks.
__applications_other_tags: [application_network, application_proxy, application_postgresql]
__applications_partial_run: >-
  {{ __applications_release is defined
     or __applications_other_tags | intersect(ansible_skip_tags) | length > 0
     or (['all', 'applications', 'application_services'] | select('in', ansible_run_tags) | list == ['application_services']
         and __applications_other_tags | difference(ansible_run_tags) | length > 0) }}
__applications_prepared: "{{ [] if __applications_partial_run | bool else ansible_play_hosts | map('extract', hostvars, 'platform_address') | list }}"
__applications_failures: >-
  {{ hostvars[__applications_manager]['__applications_deployed'].results | default([]) | selectattr('failed_tasks', 'defined')
     | selectattr('msg', 'defined') | list }}
__applications_all_mounts: "{{ ansible_play_hosts | map('extract', hostvars, ['__applications_files', 'mounts']) | list }}"
__applications_all_images: "{{ ansible_play_hosts | map('extract', hostvars, ['__applications_pulled', 'images']) | flatten }}"
__applications_new_mounts: "{{ __applications_files.mounts.values() | map('dict2items') | flatten | map(attribute='value') | flatten }}"

__applications_registry_host: "{{ hostvars[applications_registry_members[0]] if applications_registry_members else {} }}"
# The first run after its return copies the images to a registry host that is down now.
__applications_registries: "{{ applications_registry_members | reject('in', __applications_down) | list or applications_registry_members }}"
__applications_registry_urls: >-
  {%- set urls = {} -%}
  {%- for host in __applications_registries -%}
  {%- set address = hostvars[host].registry_address | default(hostvars[host].platform_address) -%}
  {%- set port = hostvars[host].registry_port | default(5000) -%}
  {%- set _ = urls.update({host: 'https://' ~ ('[' ~ address ~ ']' if ':' in address else address) ~ ':' ~ port}) -%}
  {%- endfor -%}
  {{ urls }}
__applications_platform_login:
  registry: "{{ applications_registry_name }}"
  username: "{{ applications_registry_user }}"
  password: "{{ applications_registry_password }}"
__applications_logins: >-
  {%- set logins = {} -%}
  {%- for each in __applications_plan -%}
  {%- set own = each.settings.registry_logins | default([], true) -%}
  {%- set _ = logins.update({each.name: ([__applications_platform_login] if applications_registry_members else []) + own}) -%}
  {%- endfor -%}
  {{ logins }}

__applications_files_options:
  applications: "{{ __applications_plan }}"
  directory: "{{ applications_directory }}"
  protected_directory: "{{ applications_state_directory }}"
  timeout_seconds: "{{ applications_image_timeout_seconds }}"
# Each node serves its share of the registry hosts, so that Ansible works on them in parallel.
__applications_registry_share: "{{ __applications_registries[ansible_play_hosts.index(inventory_hostname) :: ansible_play_hosts | length] }}"
__applications_uploads: "{{ __applications_built.uploads | default([]) | selectattr('host', 'in', __applications_registry_share) | list }}"
__applications_built_images: >-
  {%- set found = [] -%}
  {%- set pushes = ansible_play_hosts | map('extract', hostvars) | map(attribute='__applications_pushed.results', default=[]) | flatten -%}
  {%- for image in __applications_built.images | default([]) -%}
  {%- set copies = pushes | selectattr('item.name', 'eq', image.name.partition('/')[2]) | list -%}
  {%- set pushed = copies | map(attribute='digest') | unique | length == 1 -%}
  {%- set _ = found.append(dict(image, id=copies[0].id, reference=image.name.rpartition(':')[0] ~ '@' ~ copies[0].digest) if pushed else image) -%}
  {%- endfor -%}
  {{ found }}

__applications_services: "{{ __applications_plan | map(attribute='services') | flatten }}"
__applications_absent: "{{ __applications_plan | selectattr('state', 'eq', 'absent') | list }}"
__applications_volume_types: >-
  {{ __applications_services | map(attribute='swarm.mounts', default=[]) | flatten | selectattr('driver_options', 'defined')
     | map(attribute='driver_options') | select | map(attribute='type', default='') | list }}

---
# Lists the deployed components whose data a rebuild does not restore.
- name: Report the result of the restore
  hosts: all
  gather_facts: false
  run_once: true
  vars:
    __components: "{{ (lookup('ansible.builtin.file', playbook_dir ~ '/../../../meta/components.yml') | from_yaml).components }}"
    __lines: >-
      {%- set lines = ['RabbitMQ: Messages are in no backup'] if groups['rabbitmq'] | default([]) else [] -%}
      {%- for store in ['consul', 'rabbitmq', 'redis', 'postgresql', 'chroma', 'neo4j', 'applications'] if store in (restore_skip | default('')).split(',') -%}
      {%- set _ = lines.append(store ~ ': Skipped by restore_skip') -%}
      {%- endfor -%}
      {%- if applications | default([]) and not groups['backup'] | default([]) -%}
      {%- set _ = lines.append('Applications: The group backup has no hosts') -%}
      {%- endif -%}
      {%- if 'offsite_fetched_redis' not in groups and hostvars.values() | selectattr('__fetch_times.redis', 'defined') | list -%}
      {%- set _ = lines.append('Redis: The backups have no keys') -%}
      {%- endif -%}
      {%- for each in __components if each.operations.restore.excluded is defined and groups[each.groups[0]] | default([]) -%}
      {%- set switch = (each.roles.values() | first).only_if | default('') -%}
      {%- if not switch or hostvars[groups[each.groups[0]][0]][switch] | default(false) -%}
      {%- set _ = lines.append(each.title ~ ': ' ~ each.operations.restore.excluded) -%}
      {%- endif -%}
      {%- endfor -%}
      {{ lines | map('regex_replace', '^', '  - ') | list }}
  tasks:
    - name: Print the data that was not restored
      sutazai.platform.display_text:
        lines: "{{ [__heading] + (['Not restored:'] + __lines if __lines else []) }}"

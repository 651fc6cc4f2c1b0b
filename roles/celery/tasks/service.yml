---
- name: Start and enable the workers
  sutazai.platform.clustered_service:
    units: >-
      {%- set units = [] -%}
      {%- for name in __celery_names -%}
      {%- set unit = 'celery-worker@' ~ name -%}
      {%- set _ = units.append({'name': unit, 'restart_paths': __celery_restart_paths + ['/etc/systemd/system/' ~ unit ~ '.service.d/pool.conf']}) -%}
      {%- endfor -%}
      {{ units }}
  register: __celery_service

# Others work on their queues by now.
- name: Remove workers that are no longer configured
  ansible.builtin.import_tasks: unwanted.yml

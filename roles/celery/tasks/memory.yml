---
# Workers that lose track of a store or a shard would report "no passages" as a success.
- name: Read the workers' current settings
  ansible.builtin.slurp:
    src: "{{ __celery_settings_file }}"
  register: __celery_former_settings
  failed_when: __celery_former_settings.content is undefined and __celery_former_settings.msg is not search('(?i)file not found') # a new host

- name: Fail if agents would lose their memory
  ansible.builtin.assert:
    that: item.holds
    fail_msg: "{{ item.otherwise }}"
    quiet: true
  loop:
    - holds: "{{ __celery_forgotten_shards | length == 0 }}"
      otherwise: >-
        Nothing was changed. These Chroma shards are no longer in the inventory but may still hold agent memory: {{ __celery_forgotten_shards | join(', ') }}.
        Add the hosts to the group chroma_removed and run sutazai.platform.scale_memory to move their collections. Then remove the hosts from the inventory.
    - holds: "{{ celery_memory_abandon | bool or not __celery_hides_memory }}"
      otherwise: >-
        celery_memory_store is {{ celery_memory_store }}, but the workers use {{ __celery_former_store }}, so agents would no longer find their passages.
        {{ 'Set it to chroma_to_postgresql and run sutazai.platform.move_memory (docs/run/workers.md).' if __celery_former_store == 'chroma'
        else 'Set it back to ' ~ __celery_former_store ~ '.' }} To give up the passages, run once with -e celery_memory_abandon=true.
  loop_control:
    label: "{{ 'passed' if item.holds else item.otherwise | truncate(60) }}"
  when: not item.holds
  any_errors_fatal: true

- name: Check that the move from Chroma is complete
  ansible.builtin.command:
    argv: "{{ ['runuser', '-u', __celery_user, '--'] + __celery_memory_admin + ['check-moved'] }}"
    chdir: "{{ __celery_home }}"
  environment:
    SUTAZAI_SETTINGS_FILE: "{{ __celery_settings_file }}"
  changed_when: false # only reads
  check_mode: false
  when: __celery_former_store == 'chroma_to_postgresql' and celery_memory_store == 'postgresql' and not celery_memory_abandon | bool
  any_errors_fatal: true

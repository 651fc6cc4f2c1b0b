---
# A store that fails must not keep the others read-only. PostgreSQL is the exception: it refuses while the new side is up, and after finish.yml.
- name: Force the rollback of {{ __migration_component }}
  when:
    - not (migration_force_confirm | default(false) | bool and 'postgresql' in __migration_failures)
    # A later rollback would overwrite the files that these containers write.
    - not (__migration_component in ['containers', 'traffic'] and 'volumes' in __migration_failures)
  block:
    - name: Open the old side of {{ __migration_component }}
      ansible.builtin.include_tasks: "{{ __migration_component }}/force.yml"
      vars:
        migration_step: {id: "{{ __migration_component }}.force", component: "{{ __migration_component }}", name: force}
    - name: Print the possible data loss of {{ __migration_component }}
      ansible.builtin.debug:
        msg: "{{ __migration_result.says }}"
  rescue:
    - name: Record the error of {{ __migration_component }}
      ansible.builtin.set_fact:
        __migration_failures: "{{ __migration_failures | combine({__migration_component: ansible_failed_result.msg | default('') | sutazai.platform.masked}) }}"

---
- name: Take the inventory of {{ __migration_component }}
  block:
    - name: Read the old side of {{ __migration_component }}
      ansible.builtin.include_tasks: "{{ __migration_component }}/report.yml"
      vars:
        migration_step: {id: "{{ __migration_component }}.report", component: "{{ __migration_component }}", name: report}
    - name: Record the inventory of {{ __migration_component }}
      ansible.builtin.set_fact:
        __migration_inventory: "{{ __migration_inventory | combine({__migration_component: __migration_result.inventory}) }}"
  rescue:
    # The report then still lists the other components.
    - name: Record the error as a blocker of {{ __migration_component }}
      ansible.builtin.set_fact:
        __migration_inventory: "{{ __migration_inventory | combine({__migration_component: [__entry]}) }}"
      vars:
        __entry:
          kind: server
          name: "{{ groups[__migration_groups[__migration_component]] | first }}"
          status: blocking
          reason: >-
            The inventory of {{ __migration_component }} failed: {{ ansible_failed_result.msg | default('see the error above') | sutazai.platform.masked }}

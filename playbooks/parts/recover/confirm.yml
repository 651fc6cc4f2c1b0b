---
- name: Plan the recovery
  run_once: true # noqa: run-once[task] one plan for all hosts
  block:
    - name: Choose the members from which the clusters continue
      ansible.builtin.set_fact:
        __recover_plan: "{{ __found | sutazai.platform.recovery_plan(__lost, groups, __addresses) }}"
      vars:
        __found: "{{ dict(groups['all'] | zip(groups['all'] | map('extract', hostvars, '__recover_found'))) }}"
        __addresses: "{{ dict(groups['all'] | zip(groups['all'] | map('extract', hostvars, 'platform_address'))) }}"

    - name: Fail if the platform cannot be recovered from these hosts
      ansible.builtin.assert:
        that: __recover_plan.problem == ''
        quiet: true
        fail_msg: "{{ __recover_plan.problem }}\nNothing was changed."

    - name: Print the recovery plan
      sutazai.platform.display_text:
        lines: >-
          {{ (['An earlier run restored the quorums. The installation continues.'] if __recover_plan.resumed else __recover_plan.report)
             + __older_inventory | default([]) }}

    - name: Fail unless the new machines are up and the plan is confirmed
      ansible.builtin.assert:
        that: __problem == ''
        quiet: true
        fail_msg: "Nothing was changed. {{ __problem }}"
      vars:
        __problem: >-
          {{ 'No machine responds as ' ~ __recover_plan.unreachable | join(', ') ~ '. Switch the old machines off for good, start new ones with '
             ~ "plain Debian at the inventory's addresses, and add their host keys to known_hosts." if __recover_plan.unreachable
             else 'Check mode ends here, because the installation needs the quorums.' if ansible_check_mode
             else '' if __recover_plan.resumed or recover_confirm | default('') == __recover_plan.code
             else ('The plan differs from the one that you confirmed. ' if recover_confirm is defined else '')
             ~ 'To accept these losses, run the playbook again with -e recover_confirm=' ~ __recover_plan.code }}

---
- name: "Run the recovery step {{ __step.title ~ ': ' ~ __step.action }}"
  sutazai.platform.recovery_step:
    cluster: "{{ __step.cluster }}"
    action: "{{ __step.action }}"
    arguments: "{{ __step.arguments }}"
  register: __recover_step
  when: inventory_hostname == __step.host

- name: Print the objects that the recovery step deleted
  sutazai.platform.display_text:
    lines: "{{ __recover_step.deleted }}"
  when: __recover_step.deleted | default([]) | length > 0

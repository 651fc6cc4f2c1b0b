---
- name: Release the edge hosts that this run has updated
  ansible.builtin.include_tasks: mark.yml
  when: inventory_hostname == ansible_play_batch[0] and (__edge_fence_marks | length > 0 or __edge_fence_skipped | length > 0)

- name: Fail if a skipped host could return with its old API keys
  ansible.builtin.fail:
    msg: >-
      This run's hosts are updated. But Consul on {{ __edge_fence_server }} is unavailable, so nothing keeps {{ __edge_fence_skipped | join(', ') }} from
      accepting the old API keys. Run this playbook again when Consul has a quorum, and keep clients away from those hosts until then.
  when: inventory_hostname == ansible_play_batch[0] and __edge_fence_skipped | length > 0 and not (__edge_fence_available or ansible_check_mode)

- name: Print a warning about the edge hosts that the run leaves out
  sutazai.platform.display_text:
    lines: ["WARNING: This run did not update {{ __unmarked | join(', ') }}. Those hosts accept their old API keys until you run this playbook on them."]
  when: inventory_hostname == ansible_play_batch[0] and __unmarked | length > 0
  vars:
    __unmarked: "{{ __edge_fence_skipped | difference(__edge_fence_down) }}"

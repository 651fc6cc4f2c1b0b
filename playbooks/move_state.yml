---
# Moves the controller's state directory into the inventory, so that Git shares it. See docs/operate/secrets.md#move-the-state-into-the-inventory.
# The play connects to no host, and leaves the old directory unchanged.
- name: Move the state directory into the inventory
  hosts: all
  gather_facts: false
  run_once: true
  any_errors_fatal: true
  tasks:
    - name: Copy the state directory and update the inventory
      sutazai.platform.move_state:
      register: __move_state

    - name: Print the next steps
      sutazai.platform.display_text:
        lines: "{{ __move_state.lines }}"

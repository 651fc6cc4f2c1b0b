---
- name: Check the controller's keys
  ansible.builtin.include_tasks: check_keys.yml
  when: not __pki_keys.ca_accepted | default(false)

# On the controller, for all hosts in one play. Which authorities there are says how far the change is: ca.crt alone (there is none), next-ca.crt
# (the hosts learn to trust it), previous-ca.crt (they get certificates from the one that has followed it).
- name: Run the next stage of the CA rotation
  delegate_to: localhost
  become: false
  run_once: true
  vars:
    __pki_found: "{{ __pki_change.files | map(attribute='path') | list }}"
  block:
    - name: Read the progress of the CA rotation
      ansible.builtin.find:
        paths: "{{ pki_state_directory }}"
        patterns: [next-ca.crt, next-ca.key, previous-ca.crt]
      register: __pki_change

    - name: Make the new CA the signing CA
      ansible.builtin.command:
        argv: [sh, -euc, "{{ __pki_switch }}", "{{ pki_state_directory }}"]
        removes: "{{ __pki_next_ca_certificate }}"
      when: pki_rotate_step == 'switch' or (__pki_next_ca_certificate in __pki_found and __pki_next_ca_key not in __pki_found)

    - name: Remove the previous CA certificate
      ansible.builtin.file:
        path: "{{ __pki_previous_ca_certificate }}"
        state: absent
      when: pki_rotate_step == 'end'

- name: Read the current CA
  ansible.builtin.include_tasks: authority.yml

# Not while the hosts still change from one to another.
- name: Create the new CA
  ansible.builtin.include_tasks: authority.yml
  vars:
    __pki_ca_key: "{{ __pki_next_ca_key }}"
    __pki_ca_certificate: "{{ __pki_next_ca_certificate }}"
  when:
    - pki_rotate_step == 'begin'
    - __pki_ca.not_before is defined
    - __pki_change.files | map(attribute='path') | select('eq', __pki_previous_ca_certificate) | length == 0
    - >-
      __pki_ca.not_before < __pki_reissue_not_before
      or __pki_change.files | map(attribute='path') | select('eq', __pki_next_ca_certificate) | length > 0

---
# Prepares every host: base packages, system settings, name resolution and a certificate from the platform CA.
- name: Check the controller's keys
  ansible.builtin.import_playbook: parts/check_keys.yml
  vars: {__skip_down_hosts: true}

- name: Prepare every host
  hosts: "{{ 'all' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  roles:
    - role: sutazai.platform.base
      tags: base
    - role: sutazai.platform.pki
      tags: [base, pki]

# Only where a tag asks for it (never): in a whole run, every layer that follows finds names and certificates that are wrong.
- name: Verify name resolution between hosts
  ansible.builtin.import_playbook: parts/verify.yml
  vars: {verify_role: base, verify_hosts: all}
  when: not ansible_check_mode # nothing may be written yet
  tags: [never, base]
- name: Verify the host certificates
  ansible.builtin.import_playbook: parts/verify.yml
  vars: {verify_role: pki, verify_hosts: all}
  when: not ansible_check_mode # there may be none yet
  tags: [never, base, pki]

# Also only with a tag: in a whole run, memory.yml restarts these nodes.
- name: Load renewed certificates in Qdrant
  hosts: "{{ 'qdrant' | sutazai.platform.existing_groups(groups) }}"
  become: true
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Restart Qdrant if its certificates have changed
      ansible.builtin.include_role:
        name: sutazai.platform.qdrant
        tasks_from: rotate_certificate
        apply: {tags: [base, pki]}
      tags: [never, base, pki]

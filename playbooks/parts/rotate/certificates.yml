---
# Gives every host a new key and certificate, one host at a time; its daemons read them without a restart. Imported by rotate_secrets.yml.
- name: Prepare the certificate rotation
  hosts: all:&rotate_secrets_certificates
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Load the current CA
      ansible.builtin.include_role:
        name: sutazai.platform.pki
        tasks_from: rotate_authority
      vars:
        pki_rotate_step: keep
        pki_reissue_before: "{{ __rotate_secrets_before }}"

- name: Replace the certificates, one host at a time
  hosts: all:&rotate_secrets_certificates
  become: true
  gather_facts: false
  serial: 1
  tasks:
    - name: Issue and install a new host certificate
      ansible.builtin.include_role:
        name: sutazai.platform.pki
        tasks_from: rotate
      vars:
        pki_reissue_before: "{{ __rotate_secrets_before }}"
    - name: Verify this host and its clusters
      ansible.builtin.include_tasks: ../tasks/rotate_verify.yml

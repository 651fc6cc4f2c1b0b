---
# Brings the hosts from one certificate authority to a new one, one host at a time: every host trusts both before the
# first one has a certificate from the new one, and until all have. Imported by rotate_secrets.yml.
- name: Finish an interrupted update of the agents
  ansible.builtin.import_playbook: agents.yml
  vars: {__rotate_keep_previous: true}

- name: Check the platform before the CA changes
  hosts: all:&rotate_secrets_ca
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Verify this host's services
      ansible.builtin.include_tasks: ../tasks/rotate_health.yml

- name: Create the new CA
  hosts: all:&rotate_secrets_ca
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Generate the new CA key and certificate
      ansible.builtin.include_role:
        name: sutazai.platform.pki
        tasks_from: rotate_authority
      vars:
        pki_rotate_step: begin
        pki_reissue_before: "{{ __rotate_secrets_before }}"

- name: Configure each host to trust the old and the new CA
  hosts: all:&rotate_secrets_ca
  become: true
  gather_facts: false
  serial: 1
  tasks:
    - name: Update the trusted CAs
      ansible.builtin.include_tasks: ../tasks/rotate_trust.yml
    - name: Verify this host and its clusters
      ansible.builtin.include_tasks: ../tasks/rotate_verify.yml

- name: Configure the agents to trust the old and the new CA
  ansible.builtin.import_playbook: agents.yml

- name: Start signing certificates with the new CA
  hosts: all:&rotate_secrets_ca
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Activate the new CA
      ansible.builtin.include_role:
        name: sutazai.platform.pki
        tasks_from: rotate_authority
      vars:
        pki_rotate_step: switch
        pki_reissue_before: "{{ __rotate_secrets_before }}"

- name: Replace the certificates, one host at a time
  hosts: all:&rotate_secrets_ca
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

- name: Retire the old CA
  hosts: all:&rotate_secrets_ca
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Remove the old CA from the CA bundle
      ansible.builtin.include_role:
        name: sutazai.platform.pki
        tasks_from: rotate_authority
      vars:
        pki_rotate_step: end
        pki_reissue_before: "{{ __rotate_secrets_before }}"

- name: Configure each host to trust only the new CA
  hosts: all:&rotate_secrets_ca
  become: true
  gather_facts: false
  serial: 1
  tasks:
    - name: Update the trusted CAs
      ansible.builtin.include_tasks: ../tasks/rotate_trust.yml
    - name: Verify this host and its clusters
      ansible.builtin.include_tasks: ../tasks/rotate_verify.yml

- name: Configure the agents to trust only the new CA
  ansible.builtin.import_playbook: agents.yml

---
- name: Check the controller's keys
  ansible.builtin.include_tasks: check_keys.yml
  when: not __pki_keys.ca_accepted | default(false)

# On the controller, once for all hosts. The key is never replaced here: that would cut every host off (see rotate_secrets.yml).
- name: Manage the CA on the controller
  delegate_to: localhost
  become: false
  run_once: true
  block:
    - name: Create the PKI state directory
      ansible.builtin.file:
        path: "{{ pki_state_directory }}"
        state: directory
        mode: "{{ omit if __pki_in_git and pki_state_directory | expanduser is directory else '0700' }}"
      register: __pki_state

    - name: Create or validate the CA key
      when: not (ansible_check_mode and __pki_state is changed)
      block:
        - name: Generate the CA key
          community.crypto.openssl_privatekey:
            path: "{{ __pki_ca_key }}"
            type: ECC
            curve: secp256r1
            passphrase: "{{ pki_ca_passphrase }}"
            cipher: auto
            format: "{{ 'auto_ignore' if __pki_ca_key | expanduser is file else 'pkcs8' }}" # PKCS #1 hashes the passphrase only once
            mode: "{{ 'u+r' if __pki_in_git and __pki_ca_key | expanduser is file else '0600' }}" # the module's default is 0600
            regenerate: fail
          register: __pki_ca_key_result
      rescue: # the module goes on to advise to force a new key, which would cut every host off
        - name: Fail if the existing CA key can't be used
          ansible.builtin.fail:
            msg: >-
              {{ __pki_ca_key }} on the controller can't be used: {{ ansible_failed_result.msg | split('. ') | first }}. The role does not replace
              this key, because every certificate of the platform depends on it. If you changed pki_ca_passphrase, restore the original value.
              If the file is damaged, restore it from your backup of {{ pki_state_directory }}. If the key belongs to another platform, set
              platform_state_directory to a separate directory.

    - name: Create the CA's certificate signing request
      community.crypto.openssl_csr_pipe:
        privatekey_path: "{{ __pki_ca_key }}"
        privatekey_passphrase: "{{ pki_ca_passphrase }}"
        common_name: "{{ pki_ca_common_name }}"
        use_common_name_for_san: false
        basic_constraints: ["CA:TRUE", "pathlen:0"]
        basic_constraints_critical: true
        key_usage: [keyCertSign, cRLSign]
        key_usage_critical: true
      register: __pki_ca_csr
      changed_when: false # a request in memory, made anew by every run
      when: not (ansible_check_mode and (__pki_ca_key_result is changed or __pki_ca_key_result is skipped))

    - name: Sign the CA certificate
      community.crypto.x509_certificate:
        path: "{{ __pki_ca_certificate }}"
        csr_content: "{{ __pki_ca_csr.csr }}"
        privatekey_path: "{{ __pki_ca_key }}"
        privatekey_passphrase: "{{ pki_ca_passphrase }}"
        provider: selfsigned
        selfsigned_not_before: "-1h"
        selfsigned_not_after: "+{{ pki_ca_validity_days }}d"
        ignore_timestamps: true
        mode: "{{ omit if __pki_in_git and __pki_ca_certificate | expanduser is file else '0644' }}"
      register: __pki_ca_certificate_result
      when: __pki_ca_csr.csr is defined

    - name: Print a reminder to commit the new CA # noqa: no-handler - a killed run would lose a handler
      ansible.builtin.debug:
        msg: Commit and push {{ pki_state_directory }}, even if this run fails. No other controller can manage the platform without it.
      when: __pki_in_git and __pki_ca_certificate_result is changed

    - name: Read the CA certificate
      community.crypto.x509_certificate_info:
        path: "{{ __pki_ca_certificate }}"
      register: __pki_ca
      when: __pki_ca_csr.csr is defined and not (ansible_check_mode and __pki_ca_certificate_result is changed)

---
- name: Check the controller's keys
  ansible.builtin.include_tasks: check_keys.yml
  when: not __pki_keys.ca_accepted | default(false)

# Beside the ones in use, so that a daemon that starts meanwhile finds a key and a certificate that belong together.
- name: Generate a new private key for the host
  community.crypto.openssl_privatekey:
    path: "{{ __pki_key }}.next"
    type: ECC
    curve: secp256r1
    owner: root
    group: "{{ pki_group }}"
    mode: "0640"
  when: not ansible_check_mode

- name: Create the host's certificate signing request
  community.crypto.openssl_csr_pipe:
    privatekey_path: "{{ __pki_key }}.next"
    subject_ordered: "{{ __pki_subject | batch(1) | map('items2dict', key_name=0, value_name=1) | list }}"
    subject_alt_name: "{{ pki_subject_alt_names }}"
    key_usage: [digitalSignature]
    key_usage_critical: true
    extended_key_usage: [serverAuth, clientAuth]
  register: __pki_request
  when: not ansible_check_mode

- name: Fail if the signing request differs from the inventory
  ansible.builtin.assert:
    that:
      - __pki_request_checks.values() | reject | list | length == 0
      # Any module can return facts, and facts override inventory variables.
      - ansible_facts | select('match', '(__)?pki_|platform_') | list | length == 0
    fail_msg: >-
      The CA did not sign a certificate for {{ inventory_hostname }}, because the host returned values that differ from the inventory: {{
      (__pki_request_checks | dict2items | rejectattr('value') | map(attribute='key') | list
      + ansible_facts | select('match', '(__)?pki_|platform_') | list) | join(', ') }}. Check whether the host is compromised.
    quiet: true
  when: not ansible_check_mode

- name: Sign the host's certificate with the CA
  community.crypto.x509_certificate_pipe:
    csr_content: "{{ __pki_request.csr }}"
    provider: ownca
    ownca_path: "{{ __pki_ca_certificate }}"
    ownca_privatekey_path: "{{ __pki_ca_key }}"
    ownca_privatekey_passphrase: "{{ pki_ca_passphrase }}"
    ownca_not_before: "-1h"
    ownca_not_after: "{{ __pki_ca.not_after if pki_valid_until_ca_expires | bool else '+' ~ pki_certificate_validity_days ~ 'd' }}"
  register: __pki_signed
  delegate_to: localhost
  become: false
  when: not ansible_check_mode

- name: Stage the new certificate on the host
  sutazai.platform.files:
    files:
      - path: "{{ __pki_certificate }}.next"
        content: "{{ __pki_signed.certificate | default('(signed when this runs without --check)') }}"
      - "{{ __pki_series_file if pki_renew_automatically | bool and not ansible_check_mode else {'path': __pki_series ~ '.next', 'state': 'absent'} }}"
  diff: false
  no_log: true

- name: Activate the new key and certificate
  ansible.builtin.command:
    argv:
      - flock # the renewal timer takes the same lock
      - "{{ pki_directory }}"
      - sh
      - -ec
      # Without sync, a power cut can leave an empty key. An interruption leaves no series, so the next run starts again.
      - >-
        cd "$0"; sync host.*.next; rm -f host.series; mv host.key.next host.key; mv host.crt.next host.crt;
        [ ! -e host.series.next ] || mv host.series.next host.series; sync .
      - "{{ pki_directory }}"
    removes: "{{ __pki_key }}.next"

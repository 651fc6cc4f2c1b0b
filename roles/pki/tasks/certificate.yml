---
- name: Check whether the host's certificate exists
  sutazai.platform.files:
    files: []
    look_for: ["{{ __pki_certificate }}", "{{ __pki_key }}.next", "{{ __pki_certificate }}.next", "{{ __pki_series }}"]
  register: __pki_existing

# The key was exchanged and the certificate wasn't.
- name: Complete an interrupted certificate replacement
  ansible.builtin.command:
    argv: [mv, "{{ __pki_certificate }}.next", "{{ __pki_certificate }}"]
    removes: "{{ __pki_certificate }}.next"
  when: >-
    (__pki_certificate ~ '.next') in __pki_existing.found_paths and (__pki_key ~ '.next') not in __pki_existing.found_paths

- name: Read the host's certificate
  community.crypto.x509_certificate_info:
    path: "{{ __pki_certificate }}"
    valid_at:
      renewal: "+{{ pki_renew_before_days }}d"
  register: __pki_current
  when: __pki_certificate in __pki_existing.found_paths

- name: Issue a host certificate unless the current certificate is still usable
  ansible.builtin.include_tasks: issue.yml
  when: >-
    __pki_certificate not in __pki_existing.found_paths
    or (__pki_series in __pki_existing.found_paths) != pki_renew_automatically | bool
    or (__pki_current.not_after != __pki_ca.not_after | default('') if pki_valid_until_ca_expires | bool else not __pki_current.valid_at.renewal)
    or __pki_current.not_before < __pki_reissue_not_before
    or __pki_ca.subject_key_identifier is not defined
    or __pki_current.authority_key_identifier != __pki_ca.subject_key_identifier
    or __pki_current.subject_ordered != __pki_subject
    or __pki_current.subject_alt_name | map('replace', 'IP Address:', 'IP:') | sort != pki_subject_alt_names | sort

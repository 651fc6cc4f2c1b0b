---
- name: Keep the deployed signing key unless the inventory sets the keys
  when: __haproxy_callers | length > 0 and platform_identity_keys is not defined
  block:
    - name: Read the fingerprint of the deployed signing key
      ansible.builtin.command:
        argv: [grep, --only-matching, --perl-regexp, '[0-9a-f]{64}(?= if . path /identity )', "{{ __haproxy_configuration }}"]
        removes: "{{ __haproxy_configuration }}"
      check_mode: false
      register: __haproxy_deployed
      changed_when: false # it only reads
      failed_when: __haproxy_deployed.rc not in [0, 1]

    - name: Fail if this controller lacks the deployed signing key
      ansible.builtin.assert:
        that: __haproxy_unknown_keys | length == 0
        fail_msg: >-
          The load balancers sign with a key that is not in {{ platform_state_directory }}/identity.keys, so the agents would reject every request. Replace
          that file with the copy from the controller that deployed the platform. If the key is lost, set platform_identity_keys to a list with a new key,
          and run sutazai.platform.site.
        quiet: true

- name: Install the public keys of the JWT issuers
  sutazai.platform.files:
    files: "{{ __haproxy_issuer_files }}"
  when: __haproxy_issuers | length > 0

- name: Prepare the certificates of the host names
  ansible.builtin.import_tasks: certificates.yml
  when: __haproxy_lists_certificates

- name: Write the HAProxy configuration and certificate reload hook
  sutazai.platform.files:
    files:
      - "{{ __haproxy_hosts_file }}"
      - path: "{{ __haproxy_configuration }}"
        content: "{{ __haproxy_rendered | replace('@VERSION@', __haproxy_version) }}"
        group: haproxy
        mode: "0640"
        validate: haproxy -c -f %s
      - path: "{{ haproxy_tls_reload_directory }}/haproxy"
        content: "{{ lookup('sutazai.platform.template', 'reload-certificates.j2') }}"
        mode: "0755"
    look_for: ["{{ __haproxy_acme_unit }}.timer"]
  register: __haproxy_configured
  diff: "{{ ansible_diff_mode and __haproxy_callers | length == 0 }}" # consumers add key digests and the signing key to the file

---
# A node sends api_key to its peers, and accepts api_key and alt_api_key. Any change must work between restarted and not yet restarted nodes.
- name: Find the current Qdrant configuration
  ansible.builtin.stat:
    path: "{{ __qdrant_settings_file }}"
    get_checksum: false
  register: __qdrant_configured

- name: Read the current Qdrant passwords
  ansible.builtin.slurp:
    src: "{{ __qdrant_settings_file }}"
  register: __qdrant_current
  no_log: true
  when: __qdrant_configured.stat.exists

- name: Check a change of the Qdrant passwords
  when:
    - __qdrant_configured.stat.exists
    - __current.api_key != qdrant_password or __current.alt_api_key | default('', true) != qdrant_alternate_password
  vars:
    __current: "{{ (__qdrant_current.content | b64decode | from_yaml).service }}"
    __accepted: ["{{ qdrant_password }}", "{{ qdrant_alternate_password }}"]
  block:
    - name: Find the Qdrant nodes that accept the new password
      sutazai.platform.qdrant_cluster_info:
        members: "{{ __qdrant_members }}"
        api_key: "{{ qdrant_password }}"
        ca_file: "{{ qdrant_tls_ca_file }}"
      register: __qdrant_keys

    - name: Check whether Qdrant has loaded its current configuration
      sutazai.platform.clustered_service:
        name: qdrant
        restart_paths: ["{{ __qdrant_settings_file }}"]
      check_mode: true
      changed_when: false # read-only
      register: __qdrant_loaded

    - name: Fail if the password change would split the Qdrant cluster
      ansible.builtin.assert:
        that: __problem == ''
        quiet: true
        fail_msg: "{{ __problem }} Qdrant's configuration was not changed. See docs/lookup/optional-components.md#rotate-the-password."
      vars:
        __rejecting: "{{ qdrant_members | reject('in', __qdrant_keys.accepting) | join(', ') }}"
        __problem: >-
          {{ 'qdrant_password has changed, but the old password is not in qdrant_alternate_password.' if __current.api_key not in __accepted
             else 'Qdrant on ' ~ __rejecting ~ ' is down or does not accept the new qdrant_password yet.'
             if __current.api_key != qdrant_password and __rejecting
             else 'qdrant_alternate_password has changed, but the restart for the previous change is still pending.'
             if __current.alt_api_key | default(qdrant_password, true) not in __accepted and __qdrant_loaded.restart_needed else '' }}

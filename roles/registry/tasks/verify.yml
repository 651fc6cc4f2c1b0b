---
# In check mode a host may have no registry yet, and then there is nothing to judge.
- name: Verify the registry's images and authentication
  when: not ansible_check_mode
  block:
    - name: Wait until the registry responds
      ansible.builtin.uri:
        url: "{{ __registry_url }}/"
        ca_path: "{{ registry_tls_ca_file }}"
        use_proxy: false
      register: __registry_health
      until: __registry_health is succeeded
      retries: "{{ registry_wait_seconds }}"
      delay: 1

    - name: Check that the registry rejects unauthenticated requests
      ansible.builtin.uri:
        url: "{{ __registry_url }}/v2/"
        ca_path: "{{ registry_tls_ca_file }}"
        use_proxy: false
        status_code: [401]
      register: __registry_without

    - name: Check that the registry has every configured image
      sutazai.platform.registry_image:
      module_defaults:
        sutazai.platform.registry_image: "{{ __registry_publication }}"
      check_mode: true
      loop: "{{ __registry_images }}"
      loop_control:
        label: "{{ item.name }}"
      register: __registry_compared
      changed_when: false # it only compares
      failed_when: __registry_compared is failed or __registry_compared.digest == ''
  rescue:
    - name: Report the failed registry health check
      ansible.builtin.fail:
        msg: >-
          The registry on {{ inventory_hostname }}
          {{ 'does not respond at ' ~ __registry_url if __registry_health.status | default(-1) != 200
          else 'returns HTTP ' ~ __registry_without.status | default(-1) ~ ' instead of 401 to an unauthenticated request'
          if __registry_without.status | default(-1) != 401
          else 'is missing these images: ' ~ __registry_missing | join(', ') }}.
          If the collection or the inventory has changed, run sutazai.platform.site. Otherwise, check `journalctl -u {{ __registry_unit }}`.
      vars:
        __registry_missing: >-
          {{ __registry_compared.results | default([]) | selectattr('failed', 'defined') | selectattr('failed') | map(attribute='item.name') | list }}

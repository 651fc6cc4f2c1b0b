---
- name: Read Patroni's configuration
  ansible.builtin.slurp:
    src: "{{ __patroni_configuration_file }}"
  register: __patroni_deployed
  no_log: true

- name: Fail if the token rotation would also deploy new passwords
  ansible.builtin.assert:
    that: __logins | map(attribute='password') | list == [patroni_rest_password, patroni_superuser_password, patroni_replication_password,
      patroni_rewind_password]
    quiet: true
    fail_msg: >-
      The inventory has other passwords than Patroni on {{ inventory_hostname }}. Rotate postgresql first, or set rotate_secrets_component to all.
      Nothing was changed.
  vars:
    __file: "{{ __patroni_deployed.content | b64decode | from_yaml }}"
    __logins: "{{ [__file.restapi.authentication] + ['superuser', 'replication', 'rewind'] | map('extract', __file.postgresql.authentication) | list }}"

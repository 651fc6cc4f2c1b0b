---
# Imported by rotate_secrets.yml. The steps before consul_tokens.yml already use the inventory's management token.
- name: Create the new Consul management token
  hosts: consul_servers:&rotate_secrets_consul_tokens:&rotate_secrets_passwords
  become: true
  gather_subset: [min, network, hardware, virtual]
  any_errors_fatal: true
  tasks:
    - name: Create the management token, and keep all other tokens
      ansible.builtin.include_role: {name: sutazai.platform.consul, tasks_from: rotate_tokens}
      vars: {platform_consul_reissue_tokens_before: 0, platform_consul_retire_former_tokens: false}

---
# Whether the old gateway's host can send requests to both platforms.
- name: Check connectivity between the old and the new platform
  when: not __migration_back
  check_mode: false
  block:
    - name: Send a test request to the old gateway
      ansible.builtin.uri:
        url: "{{ __migration_traffic_url }}/"
        validate_certs: false # it is what clients have today
        use_proxy: false
        follow_redirects: none
        status_code: "{{ range(200, 600) | list }}"
      changed_when: false # a question
      # A request from the host itself bypasses the migration proxy, which would count it as a client.
      delegate_to: "{{ groups['legacy_gateway'] | first }}"
    - name: Check that the old gateway's host can reach each load balancer
      ansible.builtin.wait_for:
        host: "{{ hostvars[item].platform_address }}"
        port: "{{ hostvars[item].haproxy_port | default(443) }}"
        timeout: 5
        msg: >-
          {{ groups['legacy_gateway'] | first }} cannot reach the load balancer {{ item }} on port {{ hostvars[item].haproxy_port | default(443) }}.
          Open that port in the firewall.
      delegate_to: "{{ groups['legacy_gateway'] | first }}"
      loop: "{{ __migration_traffic_balancers }}"
    - name: Check that haproxy_proxies includes the old gateway
      ansible.builtin.assert:
        that: __migration_traffic.address in lookup('sutazai.platform.host_variable', 'haproxy_proxies', host=item, default=[])
        quiet: true
        fail_msg: >-
          haproxy_proxies does not include {{ __migration_traffic.address }}, so the load balancers would rate-limit all clients of the old gateway as one
          client. Add the address to haproxy_proxies in the new platform's inventory, and run `sutazai.platform.site --tags haproxy`.
      loop: "{{ __migration_traffic_balancers }}"

- name: Check that the new agents can write to Redis while both platforms run
  ansible.builtin.assert:
    that: __agent_user not in __held_users
    quiet: true
    fail_msg: >-
      The new agents log in to Redis as {{ __agent_user }}. Until phase 3, the new Redis rejects writes from the users in redis_copier_clients
      ({{ __held_users | join(', ') }}). Give the migrating services their own user in redis_users.
  when: groups['redis_copier'] | default([]) | length > 0 and not __migration_back
  vars:
    __held_users: "{{ lookup('sutazai.platform.host_variable', 'redis_copier_clients', host=groups['redis_copier'] | first, default=[]) }}"
    __agent_host: "{{ groups['agents'] | default(['localhost']) | first }}"
    __agent_user: "{{ lookup('sutazai.platform.host_variable', 'agent_redis_user', host=__agent_host, default='application') }}"

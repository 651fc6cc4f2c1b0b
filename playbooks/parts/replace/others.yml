---
# The clusters that ../drain/others.yml omits, because their roles check them during a drain. Imported by replace_host.yml.
- name: Check that the applications' Redis stays available while the replaced host is down
  hosts: "{{ (groups['application_redis'] | default([]) | reject('eq', replace_host | default('')) | list)[:1] }}"
  become: true
  gather_facts: false
  tasks:
    - name: Verify the applications' Redis on the other hosts
      ansible.builtin.include_role:
        name: sutazai.platform.application_redis
        tasks_from: spare
      vars:
        application_redis_spared_member: "{{ replace_host }}"
      when: replace_host in groups['application_redis'] and applications | default([], true) | length > 0

- name: Check that the Swarm stays available while the replaced host is down
  hosts: "{{ (groups['swarm_managers'] | default([]) | reject('eq', replace_host | default('')) | list)[:1] }}"
  become: true
  gather_facts: false
  tasks:
    - name: Verify the other Swarm managers
      when: hostvars[replace_host].__replace_swarm is not skipped
      block:
        - name: Query the Swarm's nodes
          sutazai.platform.swarm_info:
            members: >-
              {%- set members = [] -%}
              {%- for host in groups['swarm_managers'] if host != replace_host -%}
              {%- set _ = members.append({'hostname': host.split('.')[0], 'address': hostvars[host].platform_address, 'role': 'manager'}) -%}
              {%- endfor -%}
              {{ members }}
            wait_seconds: 60
          register: __replace_managers
        - name: Fail if another Swarm manager is unhealthy
          ansible.builtin.assert:
            that: __replace_managers.healthy
            quiet: true
            fail_msg: "{{ __replace_managers.problems | join(' ') }} If several hosts are lost, run sutazai.platform.recover. Nothing was changed."

---
# Stops one member of a cluster and expects the role's verify to say so, naming it; starts it and expects all to be well again.
# Variables: component (the role), component_group, component_unit. How long verify waits depends on `hurried`, which is set here.
- name: Notice a missing member, and that it is back
  hosts: "{{ groups[component_group | default('all')] | sort | first | default('localhost') }}"
  become: true
  gather_subset: [min, network, hardware, virtual]
  vars:
    missing: "{{ groups[component_group] | sort | last }}"
  tasks:
    - name: Expect a healthy cluster
      ansible.builtin.include_role:
        name: sutazai.platform.{{ component }}
        tasks_from: verify

    - name: Take one member away and bring it back
      block:
        - name: Stop one member
          ansible.builtin.systemd_service:
            name: "{{ component_unit }}"
            state: stopped
          delegate_to: "{{ missing }}"

        # Verify says what the cluster knows. A Consul server that is gone is healthy until gossip, and then autopilot, has missed it.
        - name: Wait until the others have noticed
          ansible.builtin.uri:
            url: http://127.0.0.1:8500/v1/operator/autopilot/state
            headers: {X-Consul-Token: "{{ platform_consul_management_token }}"}
          register: autopilot
          until:
            - autopilot.status == 200 # not during an election
            - missing not in autopilot.json.Servers.values() | selectattr('Healthy') | map(attribute='Name')
          retries: 120
          delay: 1
          no_log: true
          when: component == 'consul'

        - name: Be in a hurry
          ansible.builtin.set_fact:
            hurried: true
            noticed: ""

        - name: Expect a complaint
          block:
            - name: Verify while it is away
              ansible.builtin.include_role:
                name: sutazai.platform.{{ component }}
                tasks_from: verify
          rescue:
            - name: Remember the complaint
              ansible.builtin.set_fact:
                noticed: "{{ ansible_failed_result.msg | string }}"

        - name: Refuse silence, and a complaint that doesn't name the member
          ansible.builtin.assert:
            that: missing in noticed
            fail_msg: "{{ missing }} was stopped, and verify said: {{ noticed or 'nothing' }}"
            quiet: true
      always:
        - name: Start it again
          ansible.builtin.systemd_service:
            name: "{{ component_unit }}"
            state: started
          delegate_to: "{{ missing }}"

        - name: Take the time that it takes
          ansible.builtin.set_fact:
            hurried: false

    - name: Expect a healthy cluster again
      ansible.builtin.include_role:
        name: sutazai.platform.{{ component }}
        tasks_from: verify

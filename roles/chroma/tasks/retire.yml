---
# For a host that isn't in the group any more. scale_memory.yml has brought what it had to the others.
- name: Check whether Chroma is installed
  ansible.builtin.stat:
    path: "{{ __chroma_unit }}"
  register: __chroma_left

- name: Stop Chroma permanently
  when: __chroma_left.stat.exists
  block:
    # A server that doesn't run can't say what it has.
    - name: Count the shard's collections
      ansible.builtin.uri:
        url: "{{ __chroma_local_url }}{{ __chroma_collections }}_count"
        use_proxy: false
      register: __chroma_count
      check_mode: false

    - name: Fail if the shard still has collections
      ansible.builtin.assert:
        that: __chroma_count.json | int == 0
        quiet: true
        fail_msg: >-
          Chroma was not stopped, because {{ inventory_hostname }} still has {{ __chroma_count.json }} collections. Run sutazai.platform.scale_memory to
          move them to the other shards.
      when: not ansible_check_mode # they would have been moved by now

    - name: Stop and disable the backup timer, the proxy and Chroma
      sutazai.platform.clustered_service:
        name: "{{ item }}"
        enabled: false
        state: stopped
      loop: [chroma-backup.timer, "{{ __chroma_guard }}", chroma]

    - name: Deregister Chroma from Consul
      ansible.builtin.include_role:
        name: sutazai.platform.consul_service
        tasks_from: absent
      vars:
        consul_service_name: "{{ chroma_service }}"
      when: chroma_register_service

    - name: Remove the Chroma systemd unit
      sutazai.platform.files:
        files:
          - {path: "{{ __chroma_unit }}", state: absent}

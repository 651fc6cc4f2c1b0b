---
# Workers treat a shard with the marker collection as unavailable. A restore deletes the marker.
- name: Check for a recorded loss of the shard's data
  ansible.builtin.stat:
    path: "{{ __chroma_lost_file }}"
  register: __chroma_loss

# In check mode, Chroma may not be running.
- name: Keep a shard that has lost its data unavailable
  when: not ansible_check_mode
  module_defaults:
    ansible.builtin.uri:
      use_proxy: false
  block:
    - name: Check whether the shard is waiting for a restore
      ansible.builtin.uri:
        url: "{{ __chroma_marker_url }}"
        status_code: [200, 404]
      register: __chroma_waiting
      until: __chroma_waiting.status in [200, 404]
      retries: "{{ chroma_wait_seconds | int }}"
      delay: 1

    - name: Mark the shard as waiting for a restore
      ansible.builtin.uri:
        url: "{{ __chroma_local_url }}{{ __chroma_collections }}"
        method: POST
        body_format: json
        body: {name: "{{ __chroma_marker }}", get_or_create: true}
      changed_when: true
      when: __chroma_loss.stat.exists and not chroma_accept_data_loss | bool

    - name: Delete the record of the loss
      ansible.builtin.file:
        path: "{{ __chroma_lost_file }}"
        state: absent
      when: __chroma_loss.stat.exists

    - name: Make the shard available without a restore
      ansible.builtin.uri:
        url: "{{ __chroma_marker_url }}"
        method: DELETE
      changed_when: true
      when: __chroma_waiting.status == 200 and chroma_accept_data_loss | bool

    # Not a failure, because the later plays install what a restore from the bucket needs.
    - name: Report that the shard needs a restore
      ansible.builtin.debug:
        msg: "{{ __chroma_needs_restore }}"
      when: (__chroma_loss.stat.exists or __chroma_waiting.status == 200) and not chroma_accept_data_loss | bool

---
- name: Stop the GlusterFS brick that has lost its disk or its membership
  sutazai.platform.clustered_service:
    units:
      - {name: sutazai-volumes-heal, state: stopped, enabled: false}
      - {name: sutazai-volumes-brick, state: stopped, enabled: false}
  when: __glusterfs_found.served_before and inventory_hostname not in __glusterfs_layout.sources

- name: Mark all GlusterFS files as missing on the new bricks
  sutazai.platform.glusterfs_brick: &brick
    directory: "{{ glusterfs_data_directory }}"
    members: "{{ __glusterfs_layout.order }}"
    addresses: "{{ __glusterfs_addresses }}"
    empty: "{{ __glusterfs_layout.empty }}"
    volume_id: "{{ __glusterfs_volume_id }}"
    port: "{{ __glusterfs_port }}"
  when: inventory_hostname in __glusterfs_layout.sources and __glusterfs_layout.empty | length > 0
  throttle: 1 # GlusterFS does not wait for the lock on the root directory
  any_errors_fatal: true # without the marks, an empty brick would count as complete

- name: Create the new GlusterFS brick
  sutazai.platform.glusterfs_brick: *brick
  when: inventory_hostname in __glusterfs_layout.empty
  any_errors_fatal: true

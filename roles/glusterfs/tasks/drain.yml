---
- name: Take the GlusterFS brick out of service
  when: __glusterfs_is_member
  block:
    - name: Check whether the GlusterFS brick runs
      ansible.builtin.systemd_service:
        name: sutazai-volumes-brick
      register: __glusterfs_brick

    - name: Check that GlusterFS can spare this brick
      ansible.builtin.include_tasks: health.yml
      when: __glusterfs_brick.status.ActiveState == 'active'

    - name: Stop the GlusterFS brick
      sutazai.platform.clustered_service:
        units:
          - {name: sutazai-volumes-heal, state: stopped}
          - {name: sutazai-volumes-brick, state: stopped}

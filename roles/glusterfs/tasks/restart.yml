---
- name: Stop the GlusterFS brick if the other copies are complete
  ansible.builtin.import_tasks: drain.yml

- name: Start the GlusterFS brick
  sutazai.platform.clustered_service:
    units: [{name: sutazai-volumes-brick}, {name: sutazai-volumes-heal}]
  when: __glusterfs_is_member

- name: Wait until the GlusterFS brick has caught up
  ansible.builtin.import_tasks: health.yml

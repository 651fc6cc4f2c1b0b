---
- name: Unmount the replicated volumes permanently
  sutazai.platform.clustered_service:
    units:
      - {name: sutazai-volumes-metrics.timer, state: stopped, enabled: false}
      - {name: sutazai-volumes-metrics, state: stopped}
      - {name: sutazai-volumes, state: stopped, enabled: false}

- name: Delete the GlusterFS client's configuration and metrics
  sutazai.platform.files:
    files:
      - {path: "{{ __glusterfs_directory }}/client.vol", state: absent}
      - {path: /var/lib/sutazai-metrics/volumes.prom, state: absent}

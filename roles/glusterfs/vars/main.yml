---
__glusterfs_directory: /etc/sutazai/glusterfs
__glusterfs_mount: /srv/sutazai-volumes
__glusterfs_port: 24011
__glusterfs_program: /usr/local/sbin/sutazai-volumes
# Each brick stores this ID. The CA, not the ID, separates one platform from another.
__glusterfs_volume_id: 6f1c0d52-7a3e-4b8f-9c41-5d2e8a70b913
__glusterfs_is_member: "{{ inventory_hostname in glusterfs_members }}"
__glusterfs_addresses: "{{ __glusterfs_layout.order | map('extract', hostvars, 'platform_address') | list }}"
# As in the role pki, a name of more than 64 characters loses its domain.
__glusterfs_common_names: "{{ (glusterfs_members + glusterfs_clients) | map('regex_replace', '^(?=.{65})([^.]{1,64}).*', '\\1') | unique | sort }}"

__glusterfs_client_files:
  - {path: "{{ __glusterfs_directory }}", state: directory, mode: "0755"}
  - {path: "{{ __glusterfs_program }}", content: "#!/usr/bin/python3 -I\n{{ lookup('ansible.builtin.file', 'sutazai_volumes.py') }}", mode: "0755"}
  - {path: "{{ __glusterfs_directory }}/client.vol", content: "{{ lookup('sutazai.platform.template', 'client.vol.j2') }}"}
  - path: /etc/systemd/system/sutazai-volumes.service
    content: "{{ lookup('sutazai.platform.template', 'daemon.service.j2', template_vars={'daemon': 'client'}) }}"
  - {path: /etc/systemd/system/sutazai-volumes-metrics.service, content: "{{ lookup('sutazai.platform.template', 'metrics.service.j2') }}"}
  - {path: /etc/systemd/system/sutazai-volumes-metrics.timer, content: "{{ lookup('sutazai.platform.template', 'metrics.timer.j2') }}"}
__glusterfs_member_files:
  - {path: "{{ __glusterfs_directory }}/brick.vol", content: "{{ lookup('sutazai.platform.template', 'brick.vol.j2') }}"}
  - {path: "{{ __glusterfs_directory }}/heal.vol", content: "{{ lookup('sutazai.platform.template', 'client.vol.j2', template_vars={'heals': true}) }}"}
  - path: /etc/systemd/system/sutazai-volumes-brick.service
    content: "{{ lookup('sutazai.platform.template', 'daemon.service.j2', template_vars={'daemon': 'brick'}) }}"
  - path: /etc/systemd/system/sutazai-volumes-heal.service
    content: "{{ lookup('sutazai.platform.template', 'daemon.service.j2', template_vars={'daemon': 'heal'}) }}"

# A restart of the mount would kill its containers, so a change of its unit waits for the next reboot.
__glusterfs_client_units:
  - {name: sutazai-volumes, reload_paths: ["{{ __glusterfs_directory }}/client.vol"]}
  - {name: sutazai-volumes-metrics.timer}
__glusterfs_member_units:
  - name: sutazai-volumes-brick
    restart_paths: [/etc/systemd/system/sutazai-volumes-brick.service, /usr/sbin/glusterfsd]
    reload_paths: ["{{ __glusterfs_directory }}/brick.vol"]
  - name: sutazai-volumes-heal
    restart_paths: [/etc/systemd/system/sutazai-volumes-heal.service, /usr/sbin/glusterfsd, "{{ __glusterfs_directory }}/heal.vol"]
    on_stale: restart

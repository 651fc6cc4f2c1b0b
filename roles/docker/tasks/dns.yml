---
- name: Install and start the container DNS forwarder
  sutazai.platform.clustered_service:
    name: "{{ __docker_dns_unit | basename }}"
    restart_paths: ["{{ __docker_dns_unit }}", /etc/hosts]
    on_stale: restart
    files:
      - path: "{{ __docker_dns_unit }}"
        content: "{{ lookup('sutazai.platform.template', 'container-dns.service.j2') }}"

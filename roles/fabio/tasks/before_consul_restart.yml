---
# The proxy of the release 0.2.0 queries only the local agent, so Fabio would lose its routes while that agent restarts.
- name: Check whether the proxy repeats a failed Consul query
  ansible.builtin.command:
    argv: [grep, --quiet, "retry-on .* 403", "{{ __fabio_consul_guard_file }}"]
    removes: "{{ __fabio_consul_guard_file }}"
  register: __fabio_repeats
  changed_when: false # it only reads
  failed_when: __fabio_repeats.rc not in [0, 1]
  when: fabio_consul_servers | difference([inventory_hostname]) | length > 0 and not ansible_check_mode

- name: Update the proxy for Fabio's Consul queries
  ansible.builtin.include_tasks: consul.yml
  when: __fabio_repeats.rc | default(0) == 1

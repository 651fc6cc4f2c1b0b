---
# The sentinel stops first, so that it starts no failover.
- name: Stop and disable the Redis servers that are no longer needed
  sutazai.platform.clustered_service:
    name: "{{ item | join('@') }}"
    state: stopped
    enabled: false
  loop: "{{ ['application-redis-sentinel', 'application-redis'] | product(__application_redis_unneeded) | list }}"

- name: Clear the failed checks and backups of these servers
  ansible.builtin.command:
    argv: [systemctl, reset-failed, "sutazai-application-redis-*@{{ item }}.service"]
  loop: "{{ __application_redis_unneeded }}"
  changed_when: true # ends their alerts

- name: Remove the configuration of these servers, and the data if delete_data is set
  sutazai.platform.files:
    files: "{{ __application_redis_unwanted }}"
  when: __application_redis_unwanted | length > 0

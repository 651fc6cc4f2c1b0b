---
- name: Read the number of slots of each model host
  ansible.builtin.uri:
    url: "{{ item }}"
    ca_path: "{{ celery_tls_ca_file }}"
    client_cert: "{{ celery_tls_cert_file }}"
    client_key: "{{ celery_tls_key_file }}"
    use_proxy: false
    return_content: true
    timeout: 5
  loop: "{{ __celery_all_slot_urls }}"
  register: __celery_slots
  check_mode: false # it only reads
  # A model host that is down (-1) or has an older proxy (404) must not block the workers.
  failed_when: __celery_slots.status | default(0) not in [200, 404, -1]

- name: Read the deployed concurrency if no model host responds
  ansible.builtin.slurp:
    src: "/etc/systemd/system/celery-worker@{{ item }}.service.d/pool.conf"
  loop: "{{ __celery_following_pools + __celery_model_pools }}"
  register: __celery_deployed
  failed_when: __celery_deployed.content is undefined and __celery_deployed.msg is not search('not found') # a new host has no such file
  when:
    - __celery_all_slot_urls | length > 0
    - 200 not in __celery_slots.results | map(attribute='status', default=0)

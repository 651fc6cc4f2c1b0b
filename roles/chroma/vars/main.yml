---
__chroma_user: chroma
__chroma_library: /usr/local/lib/sutazai/chroma
__chroma_program: /usr/local/bin/chroma
__chroma_settings_file: /etc/sutazai/chroma/chroma.yaml
__chroma_unit: /etc/systemd/system/chroma.service
__chroma_guard: sutazai-guard-chroma
__chroma_backup_directory: /var/backups/chroma
__chroma_backup_library: /usr/local/lib/sutazai/chroma-backup
__chroma_restore_staging: "{{ chroma_data_directory }}/restore.gz"
__chroma_restore_upload: "{{ chroma_restore_from is match('/') }}"
__chroma_architecture: "{{ {'aarch64': 'aarch64'}.get(ansible_facts['architecture'] | default('x86_64'), 'x86_64') }}"
# As PyPI publishes them. Another version needs chroma_artifact_url and chroma_artifact_sha256.
__chroma_artifacts:
  chromadb-1.5.9-cp39-abi3-manylinux_2_17_x86_64.manylinux2014_x86_64.whl:
    url: "{{ __chroma_pypi }}/e6/ec/0c42039e80b9acc534f67b73b7a42471948042859b3a64867b50a4a77fa3/{{ chroma_artifact_file }}"
    sha256: cc09b3df76e5a5cb386aed2715a2eea152e3949f9e1ba93c7119505377749929
  chromadb-1.5.9-cp39-abi3-manylinux_2_17_aarch64.manylinux2014_aarch64.whl:
    url: "{{ __chroma_pypi }}/38/4e/937bc4d2e6f8ab9664ec79931fbbd69efff47e513ec2924b071e4b0ff774/{{ chroma_artifact_file }}"
    sha256: 9192d111bd662241625867962333d99369a00769a50f8b2f58cb388731274d7e
__chroma_pypi: https://files.pythonhosted.org/packages
__chroma_host: "{{ '[' ~ chroma_address ~ ']' if ':' in chroma_address else chroma_address }}"
__chroma_local_port: 8021
__chroma_collections: /api/v2/tenants/default_tenant/databases/default_database/collections
__chroma_url: "https://{{ __chroma_host }}:{{ chroma_port }}"
__chroma_local_url: "http://127.0.0.1:{{ __chroma_local_port }}"
# The file that the role celery writes on each worker host.
__chroma_worker_settings_file: /etc/sutazai/celery/settings.env
# If no worker host is reachable, a loss cannot be ruled out.
__chroma_lost: >-
  {{ __chroma_workers.results | selectattr('found', 'defined') | selectattr('found') | list | length > 0
     or 0 < __chroma_workers.results | length == __chroma_workers.results | selectattr('unreachable', 'defined') | list | length }}
__chroma_lost_file: "{{ chroma_data_directory }}/lost"
__chroma_marker: sutazai.awaiting-restore
__chroma_marker_url: "{{ __chroma_local_url }}{{ __chroma_collections }}/{{ __chroma_marker }}"
__chroma_needs_restore: >-
  The Chroma shard {{ inventory_hostname }} is unavailable until its backup is restored (docs/run/workers.md#restore-a-lost-shard). To give up its passages, run
  sutazai.platform.memory once with -e chroma_accept_data_loss=true.
# Collections and what is in them. Whoever is let in can't make or remove databases and tenants.
__chroma_rules:
  - {path: "{{ __chroma_collections }}", port: "{{ __chroma_local_port }}", hosts: true, host_groups: "{{ chroma_client_groups }}"}
  - {path: /api/v2/heartbeat, port: "{{ __chroma_local_port }}", hosts: true, host_groups: "{{ chroma_client_groups }}"}
__chroma_files:
  - {path: "{{ __chroma_settings_file | dirname }}", state: directory, mode: "0755"}
  - {path: "{{ __chroma_settings_file }}", content: "{{ lookup('sutazai.platform.template', 'chroma.yaml.j2') }}"}
  - {path: "{{ chroma_data_directory }}", state: directory, owner: "{{ __chroma_user }}", group: "{{ __chroma_user }}", mode: "0750"}
  - {path: "{{ __chroma_program }}", content: "#!/usr/bin/python3 -I\n{{ lookup('sutazai.platform.template', 'chroma.j2') }}", mode: "0755"}
  - {path: "{{ __chroma_unit }}", content: "{{ lookup('sutazai.platform.template', 'chroma.service.j2') }}"}

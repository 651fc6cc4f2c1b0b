---
- name: Validate the Chroma settings
  ansible.builtin.import_tasks: preflight.yml
  tags: [chroma, chroma_preflight]
- name: Install Chroma
  ansible.builtin.import_tasks: install.yml
  tags: [chroma, chroma_install]
- name: Check whether the shard has lost its data
  ansible.builtin.import_tasks: detect_loss.yml
  tags: [chroma, chroma_service]
- name: Start and enable Chroma
  ansible.builtin.import_tasks: service.yml
  tags: [chroma, chroma_service]
- name: Keep an empty replacement unavailable until it is restored
  ansible.builtin.import_tasks: await_restore.yml
  tags: [chroma, chroma_service]
- name: Register Chroma in Consul
  ansible.builtin.include_tasks:
    file: register.yml
    apply: {tags: [chroma, chroma_register]}
  tags: [chroma, chroma_register]
- name: Schedule Chroma backups with a systemd timer
  ansible.builtin.include_tasks:
    file: backup_timer.yml
    apply: {tags: [chroma, chroma_backup_timer]}
  tags: [chroma, chroma_backup_timer]

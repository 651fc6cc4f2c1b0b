---
- name: Validate the Celery settings
  ansible.builtin.import_tasks: preflight.yml
  tags: [celery, celery_preflight]
- name: Create the Celery system user
  ansible.builtin.import_tasks: install.yml
  tags: [celery, celery_install]
- name: Check that agents keep their memory
  ansible.builtin.import_tasks: memory.yml
  tags: [celery, celery_configure]
- name: Count the model servers' slots
  ansible.builtin.import_tasks: model_slots.yml
  tags: [celery, celery_configure]
- name: Derive the history's budget from the database hosts' disks
  ansible.builtin.import_tasks: history_budget.yml
  tags: [celery, celery_configure]
- name: Configure the workers
  ansible.builtin.import_tasks: configure.yml
  tags: [celery, celery_configure]
- name: Set up the memory database
  ansible.builtin.import_tasks: memory_database.yml
  when: __celery_memory_database
  tags: [celery, celery_configure]
- name: Start and enable the workers
  ansible.builtin.import_tasks: service.yml
  tags: [celery, celery_service]

---
- name: Install restic and the upload program
  ansible.builtin.include_tasks:
    file: install.yml
    apply: {tags: offsite}
  when: __offsite_here | length > 0
- name: Create or claim the repositories in the bucket
  ansible.builtin.import_tasks: cluster.yml
  when: __offsite_here | length > 0
- name: Schedule uploads and restore drills
  ansible.builtin.import_tasks: service.yml
  when: __offsite_here | length > 0

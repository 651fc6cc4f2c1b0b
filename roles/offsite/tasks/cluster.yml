---
# This task runs before any host claims a repository, so the hosts of a new platform find nothing.
- name: Query the reachable members of this host's clusters
  block:
    - name: Check whether other members of this new host's clusters upload backups
      sutazai.platform.files:
        files: []
        look_for: "{{ __offsite_new_replicas | map('regex_replace', '^(.+)$', __offsite_state ~ '/\\1.owner') | list }}"
      loop: "{{ __offsite_new_replicas | map('extract', __offsite_members) | flatten | unique | reject('equalto', inventory_hostname) | list }}"
      delegate_to: "{{ item }}"
      ignore_unreachable: true
      any_errors_fatal: false
      register: __offsite_peers
  rescue:
    - name: Apply the play's any_errors_fatal to the failed query
      ansible.builtin.fail:
        msg: The previous task has failed on a reachable host. Fix its error, and run the playbook again.

- name: Create or claim this host's repositories
  ansible.builtin.command:
    argv: ["{{ __offsite_program }}", "--take-over={{ ([offsite_take_over] + __offsite_inherited + __offsite_restored | default([])) | join(',') }}", claim]
  register: __offsite_claim
  changed_when: __offsite_claim.stdout is search('"(created|taken_over)"')
  when: not ansible_check_mode

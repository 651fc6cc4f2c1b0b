---
- name: Check for Neo4j databases and for the state of a pair
  ansible.builtin.stat:
    path: "{{ item }}"
    get_checksum: false
  loop: ["{{ neo4j_data_directory }}/data/databases", "{{ __neo4j_standby_state_file }}", "{{ __neo4j_standby }}"]
  register: __neo4j_found

- name: Record whether this Neo4j host has databases and is part of a pair
  ansible.builtin.set_fact:
    __neo4j_has_data: "{{ __neo4j_found.results[0].stat.exists }}"
    __neo4j_was_paired: "{{ __neo4j_found.results[1].stat.exists }}"
    __neo4j_has_supervisor: "{{ __neo4j_found.results[2].stat.exists }}"
    __neo4j_is_new: "{{ not __neo4j_found.results[0].stat.exists and not __neo4j_found.results[1].stat.exists }}"

# The other host must also be in the run, because the supervisors compare their data before either one starts Neo4j.
- name: Fail if a standalone Neo4j server cannot become the primary
  ansible.builtin.assert:
    that: not __neo4j_other.__neo4j_has_data | default(true)
    quiet: true
    fail_msg: >-
      Neo4j on {{ inventory_hostname }} was not changed, because {{ __neo4j_others | first }}
      {{ 'also has databases. On the host whose data you do not need, stop Neo4j and move ' ~ neo4j_data_directory ~ '/data away'
         if __neo4j_other.__neo4j_has_data is defined else 'is not part of this run. Run the playbook on both hosts' }}.
  vars:
    __neo4j_other: "{{ hostvars[__neo4j_others | first] }}"
  when: __neo4j_paired and __neo4j_has_data and not __neo4j_was_paired

- name: Turn the Neo4j primary into a standalone server
  ansible.builtin.include_tasks:
    file: standby_leave.yml
    apply: {tags: [neo4j, neo4j_install]}
  when: __neo4j_was_paired and not __neo4j_paired

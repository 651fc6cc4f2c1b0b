---
- name: Find the directory of the installed Neo4j release
  ansible.builtin.stat:
    path: "{{ __neo4j_library }}"
  register: __neo4j_release

- name: Check whether the installed release includes Neo4j Browser
  ansible.builtin.find:
    paths: "{{ __neo4j_release.stat.lnk_source | dirname }}"
    patterns: [neo4j-browser*]
    recurse: true
    depth: 2
  register: __neo4j_browser

- name: Request the start page of Neo4j Browser
  ansible.builtin.uri:
    url: "{{ __neo4j_url }}/browser/"
    ca_path: "{{ neo4j_tls_ca_file }}"
    use_proxy: false
  when: __neo4j_browser.matched > 0

---
- name: Check the change between a standalone server and a pair
  ansible.builtin.import_tasks: standby_prepare.yml

- name: Check for existing Neo4j data and cluster state
  ansible.builtin.stat:
    path: "{{ neo4j_data_directory }}/data/{{ item }}"
  loop: [databases/neo4j, cluster-state]
  register: __neo4j_data
  when: __neo4j_clustered

- name: Fail if a standalone Neo4j server would join a cluster
  ansible.builtin.assert:
    that: __neo4j_data.results | map(attribute='stat.exists') != [true, false]
    quiet: true
    fail_msg: >-
      Neo4j on {{ inventory_hostname }} has standalone data, which would not be replicated to the other members. Create the cluster on three new hosts
      and seed it from a backup of this host. See docs/lookup/optional-components.md#neo4j.
  when: __neo4j_clustered

- name: Create the Neo4j system user
  ansible.builtin.user:
    name: "{{ __neo4j_user }}"
    system: true
    home: "{{ neo4j_data_directory }}"
    create_home: false
    shell: /usr/sbin/nologin

- name: Create the man page directory that the Java package requires
  sutazai.platform.files:
    files:
      - {path: /usr/share/man/man1, state: directory, mode: "0755"}

- name: Install Java
  sutazai.platform.packages:
    name: ["{{ __neo4j_java }}"]

- name: Install the Neo4j server
  ansible.builtin.include_role:
    name: sutazai.platform.artifact
  vars:
    artifact_name: neo4j
    artifact_version: "{{ neo4j_version }}"
    artifact_url: "{{ neo4j_artifact_url }}"
    artifact_file: "{{ neo4j_artifact_file }}"
    artifact_sha256: "{{ neo4j_artifact_sha256 }}"
    artifact_checksum_url: "{{ __neo4j_checksum_url }}"
    artifact_member: "neo4j-{{ neo4j_edition }}-{{ neo4j_version }}/lib"
    artifact_destination: "{{ __neo4j_library }}"

- name: Write the Neo4j configuration and systemd unit
  sutazai.platform.files:
    files: >-
      {{ __neo4j_files + (__neo4j_maintenance_files if __neo4j_uses_maintenance else [])
         + (__neo4j_cluster_files if __neo4j_clustered else __neo4j_standby_files + __neo4j_standby_modules if __neo4j_paired else []) }}

# Since 5.26.22, Neo4j Browser is in web/, next to lib/. The path leads through the link to the installed version.
- name: Link Neo4j Browser into the home directory
  ansible.builtin.file:
    path: "{{ neo4j_data_directory }}/web"
    src: "{{ __neo4j_library }}/../web"
    state: link
    force: true
    follow: false

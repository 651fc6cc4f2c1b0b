---
# Builds one tarball with everything that site.yml would download for this inventory. It needs internet access but does not connect to the hosts.
# Install from the tarball with -e platform_artifact_bundle=FILE. See docs/start/offline.md#build-a-bundle.
#   -e bundle_directory=DIR  the output directory. The default is .cache/bundles in the current directory
#   --check                  list the contents without downloading
- name: Build an offline bundle
  hosts: localhost
  connection: local
  gather_facts: false
  become: false
  tasks:
    - name: Download the artifacts and packages into the bundle
      sutazai.platform.bundle:
        playbook: "{{ bundle_playbook | default(playbook_dir ~ '/site.yml') }}"
        directory: "{{ bundle_directory | default('.cache/bundles') }}"
        cache: "{{ bundle_cache | default('.cache/bundle') }}"
        name: "sutazai-platform-bundle-{{ hostvars[groups['all'][0]].platform_name | default('platform') }}"
        releases: >-
          {%- set found = {} -%}
          {%- for host in groups['all'] -%}
          {%- set _ = found.update({host: hostvars[host].bundle_release
              | default((hostvars[host].ansible_facts | default({})).distribution_release | default('trixie'))}) -%}
          {%- endfor -%}
          {{ found }}
        architectures: >-
          {%- set found = {} -%}
          {%- for host in groups['all'] -%}
          {%- set machine = (hostvars[host].ansible_facts | default({})).architecture | default('x86_64') -%}
          {%- set _ = found.update({host: hostvars[host].bundle_architecture
              | default({'aarch64': 'arm64'}.get(machine, 'amd64'))}) -%}
          {%- endfor -%}
          {{ found }}
        apt_sources: "{{ bundle_apt_sources | default({}) }}"
        apt_proxy: "{{ bundle_apt_proxy | default(hostvars[groups['all'][0]].platform_download_proxy | default('')) }}"
      register: __bundle

    - name: Print the bundle's contents
      ansible.builtin.debug:
        msg:
          - "Artifacts: {{ __bundle.artifacts | join(', ') or 'none' }}"
          - "Packages that the roles install: {{ __bundle.packages }}"
          - "Packages with dependencies: {{ __bundle.closures | default('not resolved in check mode') }}"
          - "Downloads that the bundle does not include: {{ __bundle.not_bundled | join('; ') or 'none' }}"
          - "Bundle: {{ __bundle.path | default('not written in check mode') }} ({{ __bundle.bytes | default(0) | human_readable }})"
          - "To install from the bundle, add -e platform_artifact_bundle={{ __bundle.path | default('FILE') }}"

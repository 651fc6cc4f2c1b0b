---
# Of all servers that the two platforms reach each other at.
- name: Read the certificates that must stay valid while both platforms run
  block:
    - name: Read each certificate from its host
      ansible.builtin.slurp:
        src: "{{ item.file }}"
      delegate_to: "{{ item.host }}"
      loop: "{{ __migration_certificates }}"
      register: __migration_read
      no_log: true # the old gateway's may have its key in it
  rescue:
    - name: Report the unreadable certificates
      ansible.builtin.fail:
        msg: >-
          {% for read in __migration_read.results | select('failed') %}The certificate {{ read.item.file }} on {{ read.item.host }} can't be read. {% endfor
          %}Correct its path in the inventory: migration_gateway_cert_file, haproxy_tls_cert_file or platform_tls_cert_file.

- name: Fail if a certificate expires while both platforms are running
  ansible.builtin.assert:
    that: __ending | length == 0
    quiet: true
    fail_msg: >-
      These certificates expire within migration_parallel_days ({{ __migration_parallel_days }}): {{ __ending | join(', ') }}. Renew them first.
      For the new platform's certificates, use sutazai.platform.rotate_secrets.
  vars:
    __ending: >-
      {%- set found = [] -%}
      {%- for read in __migration_read.results -%}
      {%- set pem = read.content | b64decode | community.crypto.split_pem | select('search', 'BEGIN CERTIFICATE') | first -%}
      {%- set ends = (pem | community.crypto.x509_certificate_info).not_after | to_datetime('%Y%m%d%H%M%SZ') -%}
      {%- if (ends - now(utc=true).replace(tzinfo=none)).days < __migration_parallel_days | int -%}
      {%- set _ = found.append(read.item.file ~ ' on ' ~ read.item.host ~ ' (' ~ ends.date() ~ ')') -%}
      {%- endif -%}
      {%- endfor -%}
      {{ found }}

---
rules:
  - holds: >-
      {{ not base_time_servers or base_time_servers is not string
         and base_time_servers | map('string') | reject('match', '(\w[\w.-]*|[0-9a-fA-F]*(:[0-9a-fA-F]*){2,})\Z') | length == 0 }}
    otherwise: base_time_servers is {{ base_time_servers | to_json }}. Set it to a list of host names or IP addresses, without ports or options.
  - holds: "{{ not base_time_servers or __base_time_server_file | length > 0 }}"
    needs: results
    otherwise: >-
      base_time_servers is set, but the time service of {{ inventory_hostname }} is {{ __base_time_service or 'not managed' }}.
      Set base_time_service to chrony or systemd-timesyncd, or remove base_time_servers.

---
rules:
  - holds: "{{ log_shipper_stores | length > 0 }}"
    otherwise: log_shipper_stores must not be empty. Add hosts to the group logs.
  - holds: "{{ log_shipper_stores | reject('match', '^https://[A-Za-z0-9.-]+:[0-9]+$') | length == 0 }}"
    otherwise: >-
      log_shipper_stores must contain only URLs such as https://10.0.0.91:9428. Invalid:
      {{ log_shipper_stores | reject('match', '^https://[A-Za-z0-9.-]+:[0-9]+$') | join(', ') }}
  - holds: "{{ log_shipper_files | reject('match', '^/[A-Za-z0-9_.@*?/ +-]+$') | length == 0 }}"
    otherwise: >-
      log_shipper_files must contain only absolute paths without quotes or other special characters. Invalid:
      {{ log_shipper_files | reject('match', '^/[A-Za-z0-9_.@*?/ +-]+$') | join(', ') }}
  - holds: "{{ log_shipper_queue_bytes | int >= 16777216 }}"
    otherwise: log_shipper_queue_bytes must be at least 16777216, but is {{ log_shipper_queue_bytes }}.

---
rules:
  - holds: "{{ inventory_hostname in application_redis_members }}"
    otherwise: "{{ inventory_hostname }} is not in application_redis_members. Add the host to the group application_redis."
  - holds: >-
      {{ application_redis_members | length != 2
         or not application_redis_applications | rejectattr('state', 'eq', 'absent') | selectattr('stores.redis', 'defined') | list }}
    otherwise: The group application_redis has 2 hosts, but Sentinel needs a majority for failover. Use at least 3 hosts, or 1 for a trial.
  - holds: "{{ application_redis_down_after_seconds | int >= 5 }}"
    otherwise: application_redis_down_after_seconds must be at least 5, but is {{ application_redis_down_after_seconds }}.

---
rules:
  - holds: "{{ inventory_hostname in swarm_managers + swarm_workers }}"
    otherwise: >-
      {{ inventory_hostname }} must be in swarm_managers or swarm_workers to run the swarm role. Add the host to the group swarm_managers or agents.
  - holds: "{{ swarm_managers | length is odd }}"
    otherwise: >-
      swarm_managers must have an odd number of hosts, but has {{ swarm_managers | length }}. An even number of managers adds no fault tolerance: 4 managers
      tolerate one failure, as 3 do. Put 1, 3, 5 or 7 hosts in the group swarm_managers.
  - holds: "{{ swarm_managers | intersect(swarm_workers) | length == 0 }}"
    otherwise: >-
      A host must not be in both swarm_managers and swarm_workers: {{ swarm_managers | intersect(swarm_workers) | join(', ') }}. Remove the host
      from swarm_workers. Managers can run containers too.
  - holds: "{{ 0 <= swarm_heartbeat_seconds | int <= 300 }}"
    otherwise: swarm_heartbeat_seconds is {{ swarm_heartbeat_seconds }}. Set a number of seconds from 1 to 300, or 0 to keep the current interval.
  - holds: "{{ 0 <= swarm_address_pool_prefix | int <= 32 }}"
    otherwise: swarm_address_pool_prefix must be a prefix length of at most 32, but is {{ swarm_address_pool_prefix }}.

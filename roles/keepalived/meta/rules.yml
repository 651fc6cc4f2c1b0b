---
rules:
  - holds: "{{ inventory_hostname in keepalived_members }}"
    otherwise: keepalived_members ({{ keepalived_members | join(', ') }}) must include {{ inventory_hostname }}. Add the host to the group load_balancers.
  - holds: "{{ keepalived_members | length <= 100 }}"
    otherwise: keepalived_members can have at most 100 hosts, but has {{ keepalived_members | length }}.
  - holds: "{{ keepalived_interface | length > 0 }}"
    needs: facts
    otherwise: keepalived_interface could not be detected on {{ inventory_hostname }}. Set it to the network interface for the virtual IP address.
  - holds: "{{ keepalived_virtual_router_id | int in range(1, 256) }}"
    otherwise: keepalived_virtual_router_id must be from 1 to 255, but is {{ keepalived_virtual_router_id }}.
  - holds: "{{ __keepalived_ids | length == 1 }}"
    otherwise: >-
      keepalived_virtual_router_id must be the same on all members, but has the values {{ __keepalived_ids | join(', ') }}. With different IDs, several hosts
      would hold the virtual IP address. Set the ID once, for the whole group.
  - holds: "{{ keepalived_virtual_router_id | int not in keepalived_taken_router_ids | map('int') }}"
    otherwise: >-
      keepalived_virtual_router_id ({{ keepalived_virtual_router_id }}) must not be in keepalived_taken_router_ids ({{ keepalived_taken_router_ids |
      join(', ') }}). Choose an unused ID.
  - holds: "{{ keepalived_advertisement_seconds | float >= 0.1 }}"
    otherwise: keepalived_advertisement_seconds must be at least 0.1, but is {{ keepalived_advertisement_seconds }}.
  - holds: "{{ keepalived_virtual_address not in keepalived_members | map('extract', hostvars, 'platform_address') }}"
    otherwise: >-
      keepalived_virtual_address (by default platform_vip) must not be the platform_address of a member, but is {{ keepalived_virtual_address }}.
      Choose an unused address.

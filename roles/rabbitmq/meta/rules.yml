---
rules:
  - holds: "{{ inventory_hostname in rabbitmq_members }}"
    otherwise: "{{ inventory_hostname }} runs the role rabbitmq but isn't in rabbitmq_members. Add the host to the group rabbitmq."
  - holds: "{{ rabbitmq_members | length == 1 or rabbitmq_members | length is odd }}"
    otherwise: >-
      rabbitmq_members has {{ rabbitmq_members | length }} nodes. An even number of nodes adds no fault tolerance: 4 nodes tolerate one failure, as 3 do. Use
      1, 3, 5 or 7 hosts in the group rabbitmq.
  - holds: "{{ __rabbitmq_nodes | unique | length == rabbitmq_members | length }}"
    otherwise: >-
      Two hosts in rabbitmq_members have the same short host name, and therefore the same node name ({{ __rabbitmq_nodes | join(', ') }}). Rename
      one of the hosts in the inventory.
  - holds: "{{ 'rabbitmq_management' in rabbitmq_plugins }}"
    otherwise: rabbitmq_plugins lacks rabbitmq_management, which the role needs to manage users and check health. Add the plugin to the list.
  - holds: "{{ __rabbitmq_version is version('4.0', '<') or not rabbitmq_mirrored_queues }}"
    needs: facts
    otherwise: >-
      rabbitmq_mirrored_queues is true, but RabbitMQ {{ __rabbitmq_version }} has no mirrored queues.
      Set it to false to use quorum queues, which are replicated.
  - holds: >-
      {{ __rabbitmq_version is version('4.0', '<')
         or not rabbitmq_policies | selectattr('definition', 'defined') | map(attribute='definition') | select('search', 'ha-mode') }}
    needs: facts
    otherwise: >-
      A policy in rabbitmq_policies sets ha-mode, but RabbitMQ {{ __rabbitmq_version }} has no mirrored queues.
      Remove the policy and use quorum queues, which are replicated.
  - holds: "{{ not rabbitmq_topology.partitions | default([]) or 'rabbitmq_consistent_hash_exchange' in rabbitmq_plugins }}"
    otherwise: rabbitmq_topology has partitions, but rabbitmq_plugins lacks rabbitmq_consistent_hash_exchange. Add the plugin to the list.
  - holds: "{{ rabbitmq_dead_letters_max_bytes | int >= 0 }}"
    otherwise: rabbitmq_dead_letters_max_bytes is {{ rabbitmq_dead_letters_max_bytes }}. Set it to a positive number of bytes, or to 0 for no limit.
  - holds: "{{ rabbitmq_dead_letters_max_messages | int >= 0 }}"
    otherwise: rabbitmq_dead_letters_max_messages is {{ rabbitmq_dead_letters_max_messages }}. Set it to a positive number, or to 0 for no limit.
  - holds: "{{ 0 <= rabbitmq_dead_letters_expiry_seconds | int <= 315360000 }}"
    otherwise: >-
      rabbitmq_dead_letters_expiry_seconds is {{ rabbitmq_dead_letters_expiry_seconds }}. Set it to at most 315360000 (10 years), or to 0 for no expiry.

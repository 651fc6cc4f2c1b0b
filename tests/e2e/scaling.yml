---
# For the suite topology-faults: Redis 6 -> 8 -> 6 while a client writes. The hosts are started before it (LAB_MORE_HOSTS=tests/e2e/grown.yml).
# Losses are judged as always.
failover_tests:
  - {component: redis, fault: command}
failover_command:
  - bash
  - -ec
  # The lab's faster strategy; the test itself runs with the stock one, as Mitogen ends a probe that is to go on in the background.
  - |
    export ANSIBLE_STRATEGY=mitogen_unpinned ANSIBLE_STRATEGY_PLUGINS="$(pwd -P)/lab/strategy"
    ansible-playbook -i inventories/lab -i tests/e2e/topology_hosts.yml -i tests/e2e/grown.yml playbooks/firewall.yml
    ansible-playbook -i inventories/lab -i tests/e2e/topology_hosts.yml -i tests/e2e/grown.yml site.yml --limit redis
    ansible-playbook -i inventories/lab -i tests/e2e/topology_hosts.yml -i tests/e2e/shrunk.yml playbooks/scale_cache.yml

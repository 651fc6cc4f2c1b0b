---
# For the suite topology-faults: one fault per component. Losses and healing are judged; the gap is only measured here, since it depends on the machine
# (docs/understand/results.md has the figures).
failover_tests:
  - {component: consul, fault: kill_process}
  - {component: redis, fault: kill_process}
  - {component: rabbitmq, fault: kill_process}
  - {component: postgresql, fault: kill_process}

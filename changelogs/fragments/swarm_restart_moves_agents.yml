---
bugfixes:
  - >-
    rolling_restart, rolling_upgrade - agents run on other hosts before their engine stops, unless ``swarm_restart_drain`` is set to false. The next engine
    stopped before the agents of the former one answered again, so that for a while none did.

---
bugfixes:
  - >-
    inventory - the example gives the service ``agents`` in ``gateway_routes`` eight ``retries``. With the default of two, requests fail for some seconds
    when one of two agent hosts dies. Add the line to your own inventory.

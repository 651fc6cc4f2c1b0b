---
minor_changes:
  - runtime - gRPC's ``Submit`` has ``recall``, as ``/v1/tasks`` has.
  - runtime - agents run on uvloop and httptools.

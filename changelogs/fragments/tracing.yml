---
minor_changes:
  - >-
    runtime - with ``SUTAZAI_TRACING_URL`` agents and workers send traces to a collector of OpenTelemetry's; answers have their trace's id in
    ``X-Trace-Id``.
  - >-
    haproxy - a request's trace begins at the load balancer and has the id of ``X-Edge-Request-Id``. Headers of clients that say otherwise are removed.
    ``haproxy_traced_percent`` says how many requests are recorded.

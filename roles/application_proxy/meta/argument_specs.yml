---
argument_specs:
  main:
    short_description: Give applications their stores under the usual names and ports
    description:
      - >-
        Runs one HAProxy instance on each Swarm host, the systemd unit C(sutazai-guard-applications). It listens on each application's gateway
        address for Redis, RabbitMQ, Ollama, Neo4j and Qdrant, adds TLS and credentials, and follows failovers.
      - A change of the configuration or of the host certificate reloads the proxy. Open connections stay open.
    options: &options
      application_proxy_applications: &application_proxy_applications
        description: The applications with their networks and stores. The default is derived from the variable C(applications).
        type: list
        elements: dict
      application_proxy_servers:
        description: >-
          The servers of each store, as a list of C(name) and C(address). The name must be in the server's certificate. The default is the stores' groups.
        type: dict
      application_proxy_rabbitmq_port:
        description: TLS port of the RabbitMQ nodes.
        type: int
      application_proxy_ollama_port:
        description: TLS port of the model hosts.
        type: int
      application_proxy_ollama_direct:
        description: >-
          Whether applications call Ollama directly instead of through the agents, and so bypass aliases, limits, the stop switch and the history. The
          default is false if the platform has Fabio and workers, and if its agents offer all models of the group C(ollama).
        type: bool
      application_proxy_fabio_port:
        description: Port of the Fabio hosts, which route model requests to the agents.
        type: int
      application_proxy_fabio_tls:
        description: Whether Fabio uses TLS.
        type: bool
      application_proxy_neo4j_port:
        description: Bolt port of the Neo4j hosts.
        type: int
      application_proxy_neo4j_https_port:
        description: HTTPS port of the Neo4j hosts, for health checks.
        type: int
      application_proxy_neo4j_password:
        description: Password that an application's C(NEO4J_AUTH) must contain. If it is empty, the role does not compare the passwords.
        type: str
        no_log: true
      application_proxy_qdrant_port:
        description: HTTP port of the Qdrant hosts.
        type: int
      application_proxy_qdrant_grpc_port:
        description: The gRPC port of the Qdrant hosts.
        type: int
      application_proxy_qdrant_password:
        description: API key that the proxy adds to requests for Qdrant.
        type: str
        no_log: true
      application_proxy_connections_maximum:
        description: Maximum number of concurrent connections of all applications on a host, if its limit of open files allows. Further ones wait.
        type: int
        default: 20000
      application_proxy_status_port:
        description: Port on C(127.0.0.1) at which the proxy reports its configuration and the stores that it cannot reach.
        type: int
        default: 8409
      application_proxy_tls_ca_file: &application_proxy_tls_ca_file
        description: CA certificate file used to verify the stores.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      application_proxy_tls_cert_file:
        description: Host certificate file that the proxy presents. The private key must have the same path with the extension C(.key).
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      application_proxy_wait_seconds:
        description: Maximum time that the health check waits for the stores, in seconds.
        type: int
        default: 60
  verify:
    short_description: Verify that the proxy has the current configuration and reaches every store
    options: *options
  drain:
    short_description: Stop the proxy until the next boot
    options: {}
  rabbitmq:
    short_description: Create the applications' virtual hosts and users in RabbitMQ
    description: Runs on the group C(rabbitmq). Deletes the virtual host and user of an absent application only if it sets C(delete_data).
    options:
      application_proxy_applications: *application_proxy_applications
      application_proxy_tls_ca_file: *application_proxy_tls_ca_file
      application_proxy_rabbitmq_urls:
        description: URLs of the management API of the RabbitMQ nodes. The default is the nodes of the group C(rabbitmq).
        type: list
        elements: str
      application_proxy_rabbitmq_admin_user:
        description: Name of the RabbitMQ administrator.
        type: str
      application_proxy_rabbitmq_admin_password:
        description: Password of the RabbitMQ administrator.
        type: str
        no_log: true
      application_proxy_rabbitmq_observers:
        description: Users who may read the queue statistics of the virtual hosts. The default is the autoscaler's user.
        type: list
        elements: str
      application_proxy_rabbitmq_queue_types:
        description: Default queue type by application name, V(quorum) or V(classic). Applications that are not listed get quorum queues.
        type: dict
        default: {}
  leave:
    short_description: Stop the proxy permanently, and delete its passwords
    options: {}

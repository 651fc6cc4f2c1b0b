---
# A Swarm of three managers and a worker, and the roles that need it or the broker. Agents and workers echo their prompts.
platforms:
  - name: molecule-platform-1
    groups: [prepare_base, prepare_pki, prepare_consul, swarm_managers, registry, consul_servers]
  - name: molecule-platform-2
    groups: [prepare_base, prepare_pki, prepare_consul, prepare_redis, swarm_managers, registry, redis]
  - name: molecule-platform-3
    groups: [prepare_base, prepare_pki, prepare_consul, prepare_rabbitmq, swarm_managers, rabbitmq, flower]
  - name: molecule-platform-4
    groups: [prepare_base, prepare_pki, prepare_consul, agents]
provisioner:
  env:
    MOLECULE_TESTS: registry docker swarm runtime registrar agent celery autoscaler flower
  inventory:
    group_vars:
      all:
        agent_execution: local
        agent_environment: {SUTAZAI_INFERENCE_BACKEND: echo}
        agent_registered: false
        agent_autoscaled: false
        agent_replicas: 2
        agent_reservation_cpus: 0.1
        agent_reservation_memory_bytes: 134217728
        autoscaler_dry_run: true
        autoscaler_rules:
          ai-agent:
            min_replicas: 1
            max_replicas: 2
            metrics:
              - {type: cpu, target: 70, scale_up_threshold: 80, scale_down_threshold: 30}
        celery_inference_backend: echo
        # Debian 12's Swarm cannot apply this to a service; see docs/run/workers.md.
        docker_extra_settings: "{{ {'no-new-privileges': true} if ansible_facts.distribution_major_version == '12' else {} }}"
        redis_mode: sentinel
        celery_redis_password: "{{ redis_application_password }}"
        celery_partitions: 2
        rabbitmq_topology:
          exchanges:
            - {name: tasks, type: topic}
          queues:
            - {name: inference, priority: 10, bindings: [{exchange: tasks, routing_key: ai.inference}]}
            - {name: health, priority: 8, bindings: [{exchange: tasks, routing_key: system.health}]}
            - {name: processing, priority: 5, bindings: [{exchange: tasks, routing_key: data.proc}]}
            - {name: training, priority: 3, bindings: [{exchange: tasks, routing_key: ai.training}]}
          partitions:
            - {name: ai.tasks, partitions: 2, partition_by: agent_id, routing_key_pattern: "ai.tasks.{partition}", exchange: tasks}
      registry:
        registry_images:
          - name: "{{ agent_image }}"
            artifact_file: "sutazai-agent-{{ (agent_image.split(':') | last).split('-') | first }}-amd64.tar"
            artifact_sha256: "{{ agent_image_artifact_sha256 }}"

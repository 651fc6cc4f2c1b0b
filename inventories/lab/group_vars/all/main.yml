---
# What the full lab changes in a new inventory. `make lab` writes the other files of this folder, which Ansible reads in alphabetical order.
ansible_host: "{{ lab_subnet_prefix ~ '.' ~ lab_address_index if lab_address_index is defined else 'localhost' }}"
ansible_user: root

platform_domain: lab.sutazai.internal
platform_datacenter: lab
platform_subnet: "{{ lab_subnet }}"
platform_address: "{{ ansible_host }}"

# This machine, and the hosts on which the tests run their clients.
firewall_trusted_sources: ["{{ lab_subnet_prefix }}.1", clients]

# LAB_MORE_HOSTS selects the groups.
platform_vip: "{{ lab_subnet_prefix ~ '.60' if 'load_balancers' in groups else '' }}"
celery_inference_backend: "{{ 'http' if 'ollama' in groups else 'echo' }}"
celery_embedding_model: "{{ 'minilm' if 'ollama' in groups else '' }}"

# The three-host lab tests the registry and agent memory in PostgreSQL.
agent_image_source: artifact
celery_memory_store: chroma

# The role consul would install dnsmasq-base in a separate step.
base_packages: [ca-certificates, curl, dnsmasq-base, procps, python3-apt, python3-cryptography]

# All hosts share this machine's CPUs and memory.
consul_raft_multiplier: 3
rabbitmq_scheduler_busy_wait: false
agent_replicas: 4
agent_maximum_replicas: 16
agent_limit_cpus: 1
agent_limit_memory_bytes: 536870912
agent_reservation_cpus: 0.1
agent_reservation_memory_bytes: 134217728

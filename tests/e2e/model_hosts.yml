---
# For LAB_MORE_HOSTS, beside platform_hosts.yml: two hosts that answer with small models.
all:
  children:
    ollama:
      hosts:
        model-1: {lab_address_index: 86}
        model-2: {lab_address_index: 87}

---
# The container of the old host. The group gives it a volume for Docker's data.
all:
  children:
    legacy_docker:
      hosts:
        old-1: {lab_address_index: 95, lab_memory_mb: 4096, ansible_user: root}

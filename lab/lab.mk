# The virtual environment and the lab. The work is done by the Python package in lab/.
VENV_STAMP := $(VENV)/.made
# The tests install Docker Compose into the cache, and their labs' applications need it.
LAB = PATH="$$PATH$(addprefix :,$(lastword $(wildcard $(HOME)/.cache/sutazai-compose-*/bin)))" $(BIN)/python -m lab

$(VENV): $(VENV_STAMP)
$(VENV_STAMP): requirements.txt requirements-bootstrap.txt lab/bootstrap .python-version
	@lab/bootstrap $(VENV) $@ >&2

# What an operator may set: make lab HOSTS=redis LIMIT=redis,consul_servers
export SIZE HOSTS LIMIT ARGS PURGE RELEASE SECRETS

.PHONY: migration-demo migration-demo-large lab lab-hosts lab-fresh lab-down lab-status lab-env lab-kill lab-start lab-image lab-new-secrets lab-forget-secrets
lab: $(VENV_STAMP) ## Create the lab and install the platform (SIZE=small|trial|full, HOSTS=, LIMIT=, ARGS=)
	@$(LAB) up
migration-demo: export LAB_COMPOSE_PLATFORM = 1
migration-demo migration-demo-large: override SIZE = small
migration-demo: lab ## Migrate a Docker Compose host to a new three-host lab, roll back, and migrate again, while clients write
	@$(BIN)/python -m benchmarks migration_compose
migration-demo-large: export LAB_COMPOSE_PLATFORM = redis-cluster
migration-demo-large: lab ## Migrate 2 million rows and 500,000 keys and roll back, also with a Redis Cluster, while clients write
	@$(BIN)/python -m benchmarks migration_compose --rows 2000000 --keys 500000
lab-hosts: $(VENV_STAMP) ## Start the lab's hosts and package mirror without installing the platform (HOSTS=)
	@$(LAB) hosts
lab-fresh: $(VENV_STAMP) ## Recreate the lab's hosts and install the platform, keeping the caches
	@$(LAB) fresh
lab-status: $(VENV_STAMP) ## Show the health, leader and address of each component in the lab
	@$(LAB) status
lab-env: $(VENV_STAMP) ## Print shell variables for ansible-playbook and curl: eval "$(make -s lab-env)"
	@$(LAB) env
lab-kill: $(VENV_STAMP) ## Kill a lab host, as in a power failure (HOST=node-1)
	@$(LAB) kill
lab-start: $(VENV_STAMP) ## Start a killed lab host and wait for SSH (HOST=node-1)
	@$(LAB) start
lab-down: $(VENV_STAMP) ## Remove the lab (PURGE=1 also removes images, caches and secrets)
	@$(LAB) down
lab-image: $(VENV_STAMP) ## Build the lab's host image, for Molecule (RELEASE=bookworm)
	@$(LAB) image
lab-new-secrets: $(VENV_STAMP) ## Generate new lab secrets for rotate_secrets.yml (SECRETS=redis)
	@$(LAB) new-secrets
lab-forget-secrets: $(VENV_STAMP) ## Remove the previous lab secrets after a rotation (SECRETS=redis)
	@$(LAB) forget-secrets

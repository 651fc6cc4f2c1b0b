# `make lab` builds the lab and converges it; `make test` runs the quick checks. `make help` lists the rest.
SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help
VENV := .venv
BIN := $(VENV)/bin
export PATH := $(CURDIR)/$(BIN):$(PATH)
# Without compiled modules, Python compiles all of Ansible anew whenever it starts: twice the time.
unexport PYTHONDONTWRITEBYTECODE
# ansible-core 2.22 imports DSA, which cryptography 51 deprecates.
export PYTHONWARNINGS ?= ignore:DSA is deprecated

include lab/lab.mk
include tests/tests.mk

.PHONY: help requirements
help: ## List the make targets
	@grep -hE '^[a-z0-9-]+:.*## ' $(MAKEFILE_LIST) | sort | awk -F ':.*## ' '{printf "  make %-21s %s\n", $$1, $$2}'

COMPILE = $(BIN)/uv pip compile --generate-hashes --no-header --quiet --upgrade
requirements: $(VENV) ## Update the pinned versions and hashes of requirements.in and tests/oldest.in
	$(COMPILE) requirements.in --output-file requirements.txt
	$(COMPILE) --python-version 3.11 --no-annotate tests/oldest.in --output-file tests/oldest.txt

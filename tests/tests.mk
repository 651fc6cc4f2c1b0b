# Every check that CI makes, and the pages made from the code. What each stage does is in tests/tools/.
STAGE = $(BIN)/python -m tests.tools

# What may be set: make molecule SCENARIO=redis DEBIAN=12; make unit ARGS=-x
export SUITE ONLY LIST KEEP REUSE KEEP_GOING SCENARIO DEBIAN ARGS

.PHONY: test ci gate test-due test-all lint quality sanity unit newest oldest integration molecule e2e bench docs site changelog runtime-test runtime-wheel runtime-archive runtime-proto runtime-requirements agent-image
test: $(VENV_STAMP) ## Run the quick linters and tests, without root (SUITE= runs suites instead; see tests/README.md)
	@$(STAGE) test
ci: $(VENV_STAMP) ## Run what CI runs, as root; installs packages and removes the lab (ONLY= selects stages)
	@$(STAGE) ci
gate: $(VENV_STAMP) ## Follow one platform from the last release to a rebuild, or resume (ONLY= repeats stages); replaces the lab
	@$(STAGE) gate
test-due: $(VENV_STAMP) ## List and run the suites whose sources changed since they passed (LIST=1 only lists them)
	@$(STAGE) test-due
test-all: $(VENV_STAMP) ## Run make ci and all suites
	@$(STAGE) test-all
lint: $(VENV_STAMP) ## Run yamllint, ansible-lint, ruff, shellcheck and the MkDocs build
	@$(STAGE) lint
quality: $(VENV_STAMP) ## Check the project's rules from CONTRIBUTING.md
	@$(STAGE) quality
sanity: $(VENV_STAMP) ## Run ansible-test sanity
	@$(STAGE) sanity
unit: $(VENV_STAMP) ## Run the unit tests (ARGS= for pytest)
	@$(STAGE) unit
newest: unit ## The same as make unit, which uses the newest Ansible
oldest: $(VENV_STAMP) ## Test the collection with the oldest supported Ansible and Python, in a container
	@$(STAGE) oldest
runtime-test: $(VENV_STAMP) ## Run the type checks and the tests of the runtime package
	@$(STAGE) runtime
runtime-wheel: $(VENV_STAMP) ## Build the runtime wheel in runtime/dist
	@$(BIN)/python -m tests.tools.runtime wheel
runtime-proto: $(VENV_STAMP) ## Regenerate the runtime's gRPC code from the .proto files
	@$(BIN)/python -m tests.tools.runtime proto
runtime-archive: $(VENV_STAMP) ## Build the runtime archive with all dependencies in runtime/dist (DEBIAN=13)
	@$(BIN)/python -m lab.runtime $(or $(DEBIAN),13) runtime/dist
agent-image: $(VENV_STAMP) ## Build the agent image as a file in runtime/dist
	@$(BIN)/python -m lab.agent_image runtime/dist
runtime-requirements: $(VENV_STAMP) ## Update the pinned versions and hashes of the runtime's dependencies
	@$(BIN)/python -m tests.tools.runtime requirements
integration: $(VENV_STAMP) ## Test the modules against real servers
	@$(STAGE) integration
molecule: $(VENV_STAMP) ## Test each role with Molecule on Debian 12 and 13 (SCENARIO=, DEBIAN=)
	@$(STAGE) molecule
e2e: $(VENV_STAMP) ## Recreate the lab, check idempotence, and run the end-to-end tests
	@$(STAGE) e2e
bench: $(VENV_STAMP) ## Run the partitioning benchmark
	@$(BIN)/python -m benchmarks.partition
docs: $(VENV_STAMP) ## Regenerate the role READMEs and the reference pages
	@$(BIN)/python -m tests.tools.docs
site: $(VENV_STAMP) ## Build the manual as a website in .cache/site
	@$(BIN)/mkdocs build --strict
changelog: $(VENV_STAMP) ## Lint the changelog
	@$(BIN)/antsibull-changelog lint-changelog-yaml --strict changelogs/changelog.yaml

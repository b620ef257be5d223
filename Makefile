# The commands of Windlass. Their code is in tools/ and deploy/.
# Set variables on the command line, as in `make run API_PORT=9000`, or in .env. See docs/reference/make.md.

# Runs a command against the target of the last `make run` or `make deploy`: this machine or a cluster.
do := @sh tools/stack/place.sh
# `prepare` installs the Node.js version that package.json pins. SIGUSR1 would open its debugger.
node := @sh tools/stack/stack.sh prepare && node_modules/.bin/node --disable-sigusr1

# Node caches compiled code here, so that processes start in half the time.
export NODE_COMPILE_CACHE ?= $(CURDIR)/node_modules/.cache/node

.DEFAULT_GOAL := help
.PHONY: help run stop restart status logs run-api run-worker run-watcher run-reconciler run-lockmgr leader lint test test-slow test-nightly verify docs docs-site clean nemesis bench release \
	build deploy build-and-deploy setup run-lease-consumer test-shards test-workers test-all monitor metadata test-upgrade test-cluster coverage soak

# `##@` starts a group, `##` describes a command.
help:
	@awk -F ':.*## ' '/^##@/ { print "\n" substr($$0, 5) } /^[a-z-]+:.*## / { printf "  make %-18s  %s\n", $$1, $$2 }' Makefile

##@ Start and stop
run: ## Start Windlass on this machine (ONLY=locks or streams: one system; SINGLE_POD=1: four of the apps in one process)
	$(do) run
stop: ## Stop everything on this machine
	$(do) stop
restart: ## Restart everything (APP=lockmgr-2: only this process, see `make status`)
	$(do) restart
clean: ## Stop everything and delete the local data (DATA=delete: also the volumes in a cluster)
	$(do) clean
verify: ## Check that the required programs are installed
	$(do) verify

##@ Deploy to a cluster for development (CLUSTER=kind, minikube or current; NAMESPACE=dep-manager)
setup: ## Start the cluster, build and deploy (without CLUSTER: same as make run)
	$(do) setup
build: ## Build the images with Docker
	$(do) build
deploy: ## Deploy Windlass and its servers
	$(do) deploy
build-and-deploy: build deploy ## Build, then deploy

##@ Inspect the target of the last `make run` or `make deploy` (CLUSTER=local: this machine)
status: ## Show the state of each component
	$(do) status
logs: ## Follow all logs (APP=worker: only the worker's)
	$(do) logs
leader: ## Show the reconciler's current leader (CLEAR=1: force a new election)
	$(do) leader
docs: ## List the documentation
	@sh tools/stack/stack.sh docs

docs-site: ## Serve the documentation as a site with search (DOCS_PORT=4173)
	@sh docs/site/serve.sh

##@ Develop (see CONTRIBUTING.md)
lint: ## Run the static checks: format, lint rules, imports, unused code, documents, contracts
	$(node) tools/check/src/test.ts lint
test: ## Check the types, and run the tests of every system (a few minutes)
	$(node) tools/check/src/test.ts test
test-slow: ## Run the long tests: outages, the browser, other languages (over half an hour on two cores; SUITE=locks: one suite)
	$(node) tools/check/src/test.ts test-slow $(SUITE)
test-nightly: ## Test our own tools and the guides, and repeat tests with Helm 3 and PgBouncer
	$(node) tools/check/src/test.ts test-nightly
test-cluster: ## Test a release on real pods (CONTEXT=kind-kind REGISTRY=localhost:5001; ONLY=locks: one suite)
	$(node) tools/cluster-test/src/main.ts
coverage: ## Run the tests, and write a coverage report to coverage/ (LEVEL=unit, integration or slow; ARGS=libs/locks/raft: only this folder)
	$(node) tools/infra/src/main.ts
	@node_modules/.bin/node apps/console/scripts/build.ts
	@node_modules/.bin/node node_modules/.bin/vitest run --coverage $(LEVEL:%=--project=%) $(ARGS) $(foreach folder,$(ARGS:/=),'--coverage.include=$(folder)/**/*.{ts,tsx}')
run-api: ## Run the API in this terminal
	$(do) run-api
run-worker: ## Run the worker in this terminal
	$(do) run-worker
run-watcher: ## Run the watcher in this terminal
	$(do) run-watcher
run-reconciler: ## Run the reconciler in this terminal
	$(do) run-reconciler
run-lockmgr: ## Run a lock manager in this terminal
	$(do) run-lockmgr
run-lease-consumer: ## Run a lease consumer in this terminal
	$(do) run-lease-consumer
release: ## Build a release (VERSION=0.1.0; REGISTRY=registry.example.com: also push images and charts)
	$(node) tools/release/src/main.ts

##@ Streams (see docs/streams)
monitor: ## Watch consumers, leases and lag
	$(do) monitor
metadata: ## Show the metadata table (FORMAT=json: as JSON)
	$(do) metadata
test-shards: ## Change the number of shards (N=60), with three consumers
	$(do) test-shards
test-workers: ## Change the number of consumers (N=5), with 30 shards
	$(do) test-workers
test-all: ## Test four combinations of shards and consumers
	$(do) test-all

##@ Benchmarks and fault tests
bench: ## Run a benchmark (ARGS=locks)
	$(node) tools/bench/src/main.ts $(ARGS)
nemesis: ## Inject faults for 10 minutes, and check that nothing is lost
	$(node) tools/nemesis/src/main.ts $(ARGS)
soak: ## Run all apps under steady work, and check that nothing keeps growing (MINUTES=60)
	$(node) tools/infra/src/main.ts nats kubernetes kwok
	@node_modules/.bin/node tools/nemesis/src/soak/main.ts $(MINUTES)
test-upgrade: ## Upgrade from the baseline under load, then roll back (FROM=v0.1.0: from this tag or commit)
	$(node) tools/infra/src/main.ts nats kubernetes kwok
	@node_modules/.bin/node tools/nemesis/src/upgrade/main.ts $(FROM)

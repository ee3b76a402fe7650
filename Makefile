# Plain `make` lists the targets. They need Go, git and make. `race` also needs gcc, and `compare`
# and the targets that end in -rust need cargo.

.DEFAULT_GOAL := help

# How long each fuzz target runs.
FUZZTIME ?= 5s

# What compare runs: Plonky3's example prove_prime_field_31 if UPSTREAM names it, and otherwise a
# peer built from the published crates; how often; and flags that choose cells, as in
# CELLS='--circuit poseidon2 --log-rows 15 --tree keccak --threads 1'; see
# 'rpp-node bench compare --help'.
UPSTREAM ?=
PAIRS    ?= 5
CELLS    ?=

.PHONY: help
help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / {printf "  %-16s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

##### Use

# Where install puts things; DESTDIR goes before it, for packages.
PREFIX ?= /usr/local

.PHONY: build static install demo demo-rust bench compare compare-rust
build: ## build bin/rpp-node
	@.ci/build

static: ## build bin/rpp-node without GPU drivers: it needs no library
	CGO_ENABLED=0 go build -buildvcs=auto -tags nogpu -o bin/rpp-node ./cmd/rpp-node

install: ## install program, manual pages, completion and units below PREFIX (/usr/local)
	@.ci/build
	@.ci/install '$(DESTDIR)$(patsubst ~/%,$(HOME)/%,$(PREFIX))'

demo: ## three voters, two workers, every family; a worker and the leader are killed on the way; DEMO_STAY=1
	@.ci/build
	@bin/rpp-node demo $(if $(filter-out 0,$(DEMO_STAY)),--stay)

demo-rust: build ## prove Plonky3's Keccak AIR with Plonky3's prover and with ours, and print both times
	RPP_NODE='$(CURDIR)/bin/rpp-node' cargo run --release --locked --manifest-path prover/rust/Cargo.toml \
		--features p3-maybe-rayon-08/parallel --example keccak

bench: ## run the Go benchmarks of every package
	go test -run '^$$' -bench . -benchmem ./...

compare: static ## run this build and released Plonky3 in turns: PAIRS, CELLS, UPSTREAM
	peer='$(UPSTREAM)'; [ -n "$$peer" ] || peer=$$(scripts/compare_rust.sh build) || exit; \
	bin/rpp-node bench compare --upstream "$$peer" --pairs $(PAIRS) $(CELLS)

compare-rust: build ## time whole calls of the Rust crate in turns with Plonky3's, tuned and default: PAIRS, CELLS
	scripts/compare_rust.sh time --pairs $(PAIRS) $(CELLS)

.PHONY: compare-shards
compare-shards: ## state/block-512 split over one-core workers, and as a bundle, in turns with one worker: PAIRS
	@export PAIRS=$(PAIRS); $(call run-gate,sharing,./cluster/local,Test(Sharing|Bundle)Speed)

##### Check

# Packages in which one goroutine works alone.
alone := /(scheduler|cmd/tools/(policy|release|requirements|licences/judge))$$|/prover/(lookup|codec|soundness|spec|container|interop|unistark|chain/.*|circuit/(circuittest|witness|consensus|ledger|pruning|uptime|gadget)(/.*)?)$$

.PHONY: test test-rust test-rust-full check race fuzz lint licence-check vuln
test: ## run all Go tests
	scripts/test.sh --unit --integration

test-rust: build ## lint and test the Rust crate, and have released Plonky3 judge the engine
	.ci/rust

test-rust-full: build ## the differential test at full size, Plonky3's own tests, and a user's project
	.ci/rust full

check: ## vet and the short tests: what to run before every commit
	GOGC=400 go vet ./...
	GOGC=400 go test -vet=off -short ./...

race: ## run the short tests under the race detector, where goroutines share anything
	.ci/race '$(alone)'

.PHONY: release release-check
release: ## build a release of the commit into dist/ (scripts/build_release.sh has the options)
	scripts/build_release.sh

release-check: ## two builds of a release are equal, signed, installable; the feature check can fail
	.ci/release

.PHONY: compat
compat: ## what worked with each release still does: Go, commands, JSON, protocol, metrics, stored data
	go run ./cmd/tools/compat
	go test -run '^TestCompat' ./cmd/rpp-node
	go test -run '^TestDataOfReleasesOpen$$' ./cluster/local

.PHONY: test-manipulation
test-manipulation: ## forge quorums, manipulate finished proofs of every family; show why each attempt is refused
	@out=$$(GATE=1 SCALE=20 go test -count=1 -v -run '^(TestManipulation|TestForgedClaims)$$' ./prover/circuit/circuittest 2>&1); failed=$$?; \
	echo "$$out" | grep -v '^ *\(===\|--- PASS\|PASS$$\|ok \)'; exit $$failed

.PHONY: kernels cross arm64
kernels: ## run the tests that kernels can touch with every other kernel set of this machine; ALL=1: all
	.ci/kernels

cross: ## check that rpp-node compiles for Linux on arm64, and for macOS on arm64 and amd64
	.ci/cross

arm64: ## cross-compile for arm64 and run the short form of those tests under qemu-user
	.ci/arm64

fuzz: ## run every fuzz target for FUZZTIME (5s)
	.ci/fuzz $(FUZZTIME)

web := cluster/console/web
$(web)/node_modules: $(web)/package-lock.json
	npm ci --silent --prefix $(web)

lint: $(web)/node_modules ## formatting, house rules, vet, staticcheck, tidy go.mod; tsc and oxlint, which need Node 20
	npm run --silent --prefix $(web) lint
	go vet -C $(web) .
	go run ./cmd/tools/policy
	go vet ./...
	go tool staticcheck ./...
	go mod tidy -diff

licence-check: ## the licence of every compiled module is an allowed one
	go run ./cmd/tools/licences

vuln: ## known vulnerabilities, by the offline database VULNDB
	.ci/vuln $(VULNDB)

##### Generate

.PHONY: generate generate-check
generate: ## make every generated file again; needs clang-15 and npm
	go generate ./...

generate-check: ## fail if a generated file is not what its generator makes
	.ci/generated

##### Gates
#
# A gate is an acceptance run that prints one line of figures and fails when a
# bound is missed. Each is a target gate-NAME in the list GATES; it divides its
# work by SCALE, which is 1 for the full run and 10 in CI.

GATES := gate-upgrade gate-verifier gate-circuits gate-cluster gate-years gate-memory gate-throughput gate-capacity gate-slow gate-sim gate-bubble gate-process gate-shards gate-gpu gate-console gate-runbook gate-monitoring gate-fleet
SCALE ?= 1
export SCALE

.PHONY: gates gates-small $(GATES)
gates: $(GATES) ## run every gate at full size

# These judge no time at that size, and leave a core idle: two run side by side.
untimed := gate-fleet gate-memory gate-gpu gate-years gate-circuits gate-verifier
gates-small: ## run every gate at a tenth of its size
	@$(MAKE) --no-print-directory -j2 $(untimed) SCALE=10
	@$(MAKE) --no-print-directory $(filter-out $(untimed),$(GATES)) SCALE=10

# Runs a test that prints a line "NAME ..." and shows that line alone, or all there is
# if the test fails.
run-gate = out=$$(GATE=1 go test -count=1 -timeout 2h -v -run '^$(3)$$' $(2) 2>&1) \
	&& echo "$$out" | grep '^$(1) ' || { echo "$$out"; exit 1; }

gate-upgrade: ## a cluster of each release: upgraded node by node under load, back, and again
	@$(call run-gate,upgrade,./cmd/tools/compat,TestUpgradeGate)

gate-memory: ## peaks of proofs from 256 MiB up: predicted, kept, refused
	@$(call run-gate,memory,./cmd/rpp-node,TestMemoryGate)

gate-sim: ## clusters run from seeds under faults: none lost, doubled, unverified, stuck, diverged
	@$(call run-gate,sim,./cluster/test/sim,TestSeeds)

gate-bubble: ## real clusters in virtual time: crashes, power losses, cuts; nothing lost, fail-over in time
	@$(call run-gate,bubble,./cluster/test/bubble,TestBubbleGate)

gate-process: ## processes on hosts of their own: killed, stopped, cut off, disks full, bits flipped; needs root
	@$(call run-gate,process,./cluster/test/process,TestProcessGate)

gate-shards: ## one proof over many workers: shards moved, rows falsified, every role killed in every stage; needs root
	@$(call run-gate,shards,./cluster/test/process,TestShardsGate)

gate-console: $(web)/node_modules ## Chromium on a cluster of processes: every view, axe, budgets; pictures in artifacts/console
	@$(call run-gate,console,./cluster/console,TestConsoleGate)

GPU ?= opencl
gate-gpu: ## on GPU (opencl: PoCL will do): kernels and proofs are the processor's; a worker that fails or errs; needs root
	@export RPP_TEST_GPU=$(GPU); $(call run-gate,gpu,./prover/gpu,Test.*); \
	$(call run-gate,gpu-worker,./cluster/test/process,TestGPUWorkerGate)

gate-verifier: ## mutated proofs: none accepted, no panic, every rejection hit
	@$(call run-gate,verifier,./prover/verifier,TestMutants)

gate-circuits: ## what no family may prove, manipulated proofs, circuits that lack a constraint: all noticed
	@$(call run-gate,circuits,./prover/circuit/circuittest,TestCircuitsGate)

gate-cluster: ## nodes in one process: kills under load, a flipped bit in every kind of file, 64 clients too many
	@$(call run-gate,cluster,./cluster/local,TestClusterGate)

gate-fleet: ## 2,000 workers join with one token and vanish while jobs run: nothing lost, no operator, no growth
	@$(call run-gate,fleet,./cluster/test/process,TestFleetGate)

gate-years: ## ten years of certificates: nobody locked out, none taken that ended or was removed, one recovery
	@$(call run-gate,years,./cluster/local,TestYearsGate)

gate-runbook: ## docs/runbook.md from top to bottom on a fresh cluster, its incidents made and resolved; needs root
	@$(call run-gate,runbook,./cluster/test/process,TestRunbookGate)

gate-throughput: ## 200 jobs over two one-core workers, beside two local provers; latency of an idle cluster
	@$(call run-gate,throughput,./cluster/local,TestThroughputGate)

gate-capacity: ## forecasts and a plan against real clusters of two and of three slowed devices; needs root
	@$(call run-gate,capacity,./cluster/test/process,TestCapacityGate)

gate-monitoring: ## a real Prometheus scrapes a real cluster: every panel has data, every alert fires and clears
	@$(call run-gate,monitoring,./cluster/local,TestMonitoringGate)

gate-slow: ## one of four workers ten times slower: 1.5 times the time at most
	@$(call run-gate,slow,./cluster/local,TestSlowWorkerGate)

# This gate is not in GATES: it downloads a control plane, so only scripts/nightly.sh runs it.
.PHONY: gate-kubernetes
gate-kubernetes: ## the manifests on a real API server: all voters at once, replicas left to the autoscaler, a lossless upgrade
	@.ci/kubernetes

# Plain `make` lists the targets. They need Go, git and make. `race` also needs gcc, and `compare`
# and the targets that end in -rust need cargo.

.DEFAULT_GOAL := help

export GOFLAGS := $(shell GOFLAGS='$(GOFLAGS)'; . .ci/env 2> /dev/null; echo "$$GOFLAGS")
export CGO_ENABLED := 0

# No test, demo or measurement may reach the cluster that the caller's shell selects.
unexport $(shell cat prover/testenv/cluster_variables.txt)

# These targets run analysers and tests, which are faster if they collect garbage less often.
check lint kernels licence-check vuln generate: export GOGC = 400

# How long each fuzz target runs.
FUZZTIME ?= 5s

# Variables of the compare targets. UPSTREAM is the path of Plonky3's example prove_prime_field_31.
# Default: a program that is built from the published crates. PAIRS is the number of pairs of runs.
# CELLS holds flags that select the measurements (see 'rpp-node bench compare --help'), for example
# CELLS='--circuit poseidon2 --log-rows 15 --tree keccak --threads 1'.
UPSTREAM ?=
PAIRS    ?= 5
CELLS    ?=

.PHONY: help
help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / {printf "  %-16s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

##### Use

# The installation directory. For packaging, DESTDIR is put in front of it.
PREFIX ?= /usr/local

.PHONY: build static install demo demo-rust bench compare compare-rust
build: ## build bin/rpp-node
	@.ci/build

static: ## build a static bin/rpp-node, which needs no libraries and cannot use GPUs
	go build -buildvcs=auto -tags nogpu -o bin/rpp-node ./cmd/rpp-node

install: ## install the program, manual pages, shell completion and systemd units below PREFIX (default: /usr/local)
	@.ci/build
	@.ci/install '$(DESTDIR)$(patsubst ~/%,$(HOME)/%,$(PREFIX))'

demo: ## on a local cluster, have a new worker join a running proof, and kill a worker and the leader; DEMO_STAY=1 keeps the cluster running, and DEMO_FLAGS takes --verbose or --aggregate
	@.ci/build
	@bin/rpp-node demo $(DEMO_FLAGS) $(if $(filter-out 0,$(DEMO_STAY)),--stay)

demo-rust: build ## prove Plonky3's Keccak AIR with Plonky3's prover and with ours, and print both times
	RPP_NODE='$(CURDIR)/bin/rpp-node' cargo run --release --locked --manifest-path prover/rust/Cargo.toml \
		--features p3-maybe-rayon-08/parallel --example keccak

bench: ## run the Go benchmarks of every package
	go test -run '^$$' -bench . -benchmem ./...

compare: static ## time this build against released Plonky3 in alternating runs (variables: PAIRS, CELLS, UPSTREAM)
	peer='$(UPSTREAM)'; [ -n "$$peer" ] || peer=$$(scripts/compare_rust.sh build) || exit; \
	bin/rpp-node bench compare --upstream "$$peer" --pairs $(PAIRS) $(CELLS)

compare-rust: build ## time the Rust crate against tuned and default builds of Plonky3 (variables: PAIRS, CELLS)
	scripts/compare_rust.sh time --pairs $(PAIRS) $(CELLS)

.PHONY: compare-shards
compare-shards: ## time state/block-512 on one worker, split and as a bundle; measure heavy proofs on up to 16 workers, and work stealing (needs cargo and 12 GiB; variable: PAIRS)
	@export PAIRS=$(PAIRS); code=0; \
		.ci/gate $@ sharing ./cluster/local 'Test(Sharing|Bundle)Speed' split-heavy ./cluster/test/process TestHeavySplitSpeed || code=1; \
		.ci/stealing $@ || code=1; \
		exit $$code

##### Check

.PHONY: test test-rust test-rust-full check race fuzz lint licence-check vuln
test: ## run all Go tests, and list the slowest, failed and skipped tests
	scripts/test.sh --unit --integration

test-rust: build ## lint and test the Rust crate, and compare the prover with released Plonky3
	.ci/rust

test-rust-full: build ## run the full comparison with Plonky3, Plonky3's own tests, and a sample user project
	.ci/rust full

check: ## run vet and the short tests; use it before every commit
	go vet ./...
	go test -vet=off -short ./...

race: ## run the short tests of concurrent packages under the race detector; ALL=1 adds sequential and slow packages
	.ci/race

.PHONY: release release-check
release: ## build a release of the commit into dist/ (see scripts/build_release.sh for options)
	scripts/build_release.sh

release-check: ## check that a release is reproducible, signed and installable, and that mock builds are refused
	.ci/release

.PHONY: compat
compat: build ## check that the Go API, Rust crate, commands, JSON, protocol, metrics and stored data of each release still work
	go run ./cmd/tools/compat
	go test -vet=off -run '^TestCompat' ./cmd/rpp-node
	GATE=1 go test -vet=off -run '^TestDataOfReleasesOpen$$' ./cluster/local
	.ci/rust compat

.PHONY: test-manipulation
test-manipulation: ## forge quorums and manipulate proofs of every family, and show why each attempt is rejected
	@out=$$(GATE=1 SCALE=20 go test -count=1 -v -run '^(TestManipulation|TestForgedClaims)$$' ./prover/circuit/circuittest 2>&1); failed=$$?; \
	echo "$$out" | grep -v '^ *\(===\|--- PASS\|PASS$$\|ok \)'; exit $$failed

.PHONY: kernels cross arm64
kernels: ## run the kernel tests with this CPU's other kernel sets; ALL=1 runs all tests of the prover
	.ci/kernels

cross: ## vet all packages and tests, and link rpp-node, for macOS on arm64; ALL=1 adds Linux on arm64 and macOS on amd64
	.ci/cross

arm64: ## compile for arm64, and run the short kernel tests under qemu-user
	.ci/arm64

fuzz: ## run every fuzz target for FUZZTIME (default: 5s)
	.ci/fuzz $(FUZZTIME)

web := cluster/console/web
$(web)/node_modules: $(web)/package-lock.json
	npm ci --silent --prefix $(web)

bin/tools/actionlint: Makefile
	GOBIN='$(CURDIR)/$(@D)' go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12

# These scripts are older than the rule that shell scripts must pass shellcheck. Add no script to the list.
unlinted := .ci/differing .ci/fuzz .ci/kernels .ci/kubernetes scripts/build_release.sh
lint: $(web)/node_modules bin/tools/actionlint ## check formatting, project rules and go.mod; run vet, staticcheck, shellcheck, actionlint, tsc and oxlint (needs Node 20 and shellcheck)
	shellcheck -x -P SCRIPTDIR $(filter-out $(unlinted),$(shell git ls-files .ci '*.sh'))
	bin/tools/actionlint
	npm run --silent --prefix $(web) lint
	go vet -C $(web) .
	go run ./cmd/tools/policy
	go vet ./...
	go tool staticcheck ./...
	go mod tidy -diff

licence-check: ## check that every compiled module has an allowed licence
	go run ./cmd/tools/licences

vuln: ## scan for known vulnerabilities; VULNDB names an offline database (default: the online database)
	.ci/vuln $(VULNDB)

##### Generate

.PHONY: generate generate-check nonces
generate: ## run all generators (needs clang-15 and npm)
	go generate ./...

generate-check: ## fail if a generated file differs from the output of its generator
	.ci/generated

nonces: ## run the tests, and record the proof-of-work nonces that they use
	@used=$$(mktemp) && RPP_TEST_RECORD_NONCES=$$used GOFLAGS='$(GOFLAGS) -count=1' scripts/test.sh && \
	LC_ALL=C sort -u $$used > prover/testenv/testdata/nonces.txt && rm $$used

##### Gates
#
# A gate is an acceptance test that prints a line of figures and fails if a limit is exceeded.
# Each gate is a target gate-NAME in the list GATES. It divides its work by SCALE, which is 1 for
# the full run and 10 in CI. If a check was skipped, the last line of the output lists it.

GATES := gate-upgrade gate-verifier gate-circuits gate-cluster gate-years gate-memory gate-throughput gate-capacity gate-slow gate-sim gate-bubble gate-process gate-shards gate-gpu gate-console gate-runbook gate-monitoring gate-fleet gate-tenants gate-attached gate-aggregate-cluster gate-prediction
SCALE ?= 1
export SCALE

.PHONY: gates gates-small $(GATES)
gates: ## run every gate at full size, except those that EXCEPT lists
	@+.ci/gates '$(filter-out $(EXCEPT),$(GATES))'

# These gates check no times at SCALE=10, so they use the cores that the other gates leave idle.
untimed := gate-gpu gate-memory gate-circuits gate-verifier gate-attached gate-sim gate-bubble
# gate-prediction is about times, which only its full size checks.
gates-small: ## run every gate except gate-prediction at a tenth of its size
	@+SCALE=10 .ci/gates '$(filter-out $(untimed) gate-prediction,$(GATES))' '$(untimed)'

gate-upgrade: ## upgrade a cluster of each release node by node under load, downgrade it, and upgrade it again; with SCALE above 1, only of the newest release
	@.ci/gate $@ upgrade ./cmd/tools/compat TestUpgradeGate

# This gate is not in GATES: it has no small size, so only scripts/nightly.sh runs it.
.PHONY: gate-upgrade-splits
gate-upgrade-splits: ## upgrade a cluster node by node while it splits proofs, and downgrade it
	@.ci/gate $@ upgrade-splits ./cmd/tools/compat TestUpgradeDuringSplitsGate

gate-memory: ## check that the peak memory of proofs from 256 MiB up is predicted, and that limits are enforced
	@.ci/gate $@ memory ./cmd/rpp-node TestMemoryGate \
		node-memory ./cluster/worker/child TestNodeMemoryGate \
		engine-memory ./cmd/rpp-node/internal/pipe TestEngineMemoryGate

gate-sim: ## simulate clusters under faults; no job may be lost, duplicated, unverified or stuck, work must progress, and voters must agree
	@.ci/gate $@ sim ./cluster/test/sim TestSeeds

gate-bubble: ## run clusters in virtual time with crashes, power losses and partitions; check durability and failover time
	@.ci/gate $@ bubble ./cluster/test/bubble TestBubbleGate

gate-process: ## run real processes with kills, pauses, partitions, full disks and flipped bits (needs root)
	@.ci/gate $@ process ./cluster/test/process TestProcessGate

gate-shards: ## share proofs among workers while shards move, rows are corrupted and each role is killed (needs root)
	@.ci/gate $@ shards ./cluster/test/process TestShardsGate \
		heavy-faults ./cluster/test/process TestHeavyFaultsGate \
		join ./cluster/test/process TestJoinGate

gate-console: $(web)/node_modules ## test every console view in Chromium for accessibility and cost; writes screenshots to artifacts/console
	@.ci/gate $@ console ./cluster/console TestConsoleGate

.PHONY: console-images
console-images: $(web)/node_modules ## take the manual's screenshots of the console again, into docs/images (needs Chromium)
	go test -vet=off -count=1 ./cluster/console -run TestManualImagesShowThisPage -update-images

GPU ?= opencl
gate-gpu: ## compare the results of OpenCL and of the PTX with CPU results, count waits and copies, and test a faulty GPU worker (needs root; default: GPU=opencl, such as PoCL)
	@export RPP_TEST_GPU=$(GPU); .ci/gate $@ 'gpu[-a-z]*' ./prover/gpu 'Test.*' \
		gpu-halt ./cmd/internal/gpus TestSignalsLeaveNoWorkInFlight \
		gpu-worker ./cluster/test/process TestGPUWorkerGate

gate-verifier: ## check that mutated proofs are rejected without a panic, and that every rejection code occurs
	@.ci/gate $@ verifier ./prover/verifier TestMutants \
		recursive-verifier ./prover/aggregate/internal/check TestMutantsGate

gate-circuits: ## check that false statements, manipulated proofs and circuits with a missing constraint are detected
	@.ci/gate $@ circuits ./prover/circuit/circuittest TestCircuitsGate \
		machine ./prover/aggregate/internal/machine TestMachineGate \
		data-flow ./prover/aggregate TestReleasedProgramsHashAllAdvice

gate-cluster: ## test a cluster in one process with kills under load, flipped bits in files, and 64 excess clients
	@.ci/gate $@ cluster ./cluster/local TestClusterGate

gate-fleet: ## let 2,000 workers join with one token and disappear; no job may be lost, and the state must not grow
	@.ci/gate $@ fleet ./cluster/test/process TestFleetGate

gate-attached: ## prove a 4 GB attached trace, directly and relayed, with a killed worker and a killed caller, and search crash reports for secrets (needs 20 GiB)
	@.ci/gate $@ attached ./cluster/test/process TestAttachedGate \
		crashes ./cluster/test/process TestCrashGate

gate-aggregate-cluster: ## aggregate in a cluster with a killed worker and a killed leader, compare the bytes, and time the 100th block of a history
	@.ci/gate $@ aggregate-cluster ./cluster/test/process TestAggregateGate

gate-tenants: ## prove 10,000 circuits once each within bounded space, and release other tenants' jobs beside the costliest circuits; simulate a day of 200 workers and 20 tenants, and three hours of work stealing; stop all voters during a proof
	@.ci/gate $@ tenants ./cluster/local TestTenantsGate \
		mixed-day ./cluster/test/sim TestMixedDayGate \
		stealing-day ./cluster/test/sim TestStealingHoursGate \
		outage ./cluster/test/process TestOutageGate

gate-years: ## simulate ten years of certificate renewal, expiry and revocation, with one disaster recovery
	@.ci/gate $@ years ./cluster/local TestYearsGate

gate-runbook: ## follow docs/runbook.md on a new cluster, causing and resolving each incident (needs root)
	@.ci/gate $@ runbook ./cluster/test/process TestRunbookGate

gate-throughput: ## measure the cluster's CPU and latency overhead on 200 jobs, relative to two local provers
	@.ci/gate $@ throughput ./cluster/local TestThroughputGate

gate-capacity: ## compare capacity forecasts and a plan with real clusters of two and three devices (needs root)
	@.ci/gate $@ capacity ./cluster/test/process TestCapacityGate

gate-prediction: ## compare a cluster's CPU time for users' circuits with local mode, and check its predictions (variable: SEED)
	@.ci/gate $@ overhead ./cluster/test/prediction TestOverheadGate \
		prediction ./cluster/test/prediction TestPredictionGate

gate-monitoring: ## check with a real Prometheus that every panel has data, and that every alert fires and clears
	@.ci/gate $@ monitoring ./cluster/local TestMonitoringGate

gate-slow: ## make one of four workers ten times slower; the jobs may take at most 1.5 times as long
	@.ci/gate $@ slow ./cluster/local TestSlowWorkerGate

# This gate is not in GATES: it downloads a control plane, so only scripts/nightly.sh runs it.
.PHONY: gate-kubernetes
gate-kubernetes: ## apply and upgrade the Kubernetes manifests on a real API server
	@.ci/kubernetes

# This gate is not in GATES: Oclgrind needs minutes even for the smallest proof, so only scripts/nightly.sh runs it.
.PHONY: gate-gpu-races
gate-gpu-races: ## check the GPU kernels for data races, and that a removed barrier is detected (needs oclgrind)
	@export RPP_TEST_RACES=1; .ci/gate $@ gpu-races ./prover/gpu TestRacesGate

# This gate is not in GATES either: it has no small size, so only scripts/nightly.sh runs it.
.PHONY: gate-aggregate
gate-aggregate: ## aggregate 1 to 64 proofs, refuse a bad child in every place, and time each kind of node
	@.ci/gate $@ aggregate ./prover/aggregate 'Test(LeavesGate|TrapUnconstrainedAdvice)' \
		aggregate-speed ./prover/aggregate TestSpeedGate

# This gate is not in GATES for the same reason. With SCALE above 1, it leaves out the part that needs two idle cores.
.PHONY: gate-span
gate-span: ## check the work/span of two large proofs, and that the model predicts the speed-up on two threads
	@.ci/gate $@ span ./cmd/rpp-node/internal/bench TestSpanGate

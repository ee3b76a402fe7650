# Plain `make` lists the targets. They need Go, git and make. `race` also needs gcc, and `compare`
# and the targets that end in -rust need cargo, as does `site` unless mdBook is installed.

.DEFAULT_GOAL := help

export GOFLAGS := $(shell GOFLAGS='$(GOFLAGS)'; . .ci/env 2> /dev/null; echo "$$GOFLAGS")
export CGO_ENABLED := 0

# No test, demo or measurement may reach the cluster that the caller's shell selects.
unexport $(shell cat prover/platform/testenv/cluster_variables.txt)

# These targets run analysers and tests, which are faster if they collect garbage less often.
check lint cross-types compat-api kernels licence-check vuln generate: export GOGC = 400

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
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / {printf "  %-22s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

##### Use

# The installation directory. For packaging, DESTDIR is put in front of it.
PREFIX ?= /usr/local

# The Go that builds bin/rpp-node: the installed one, or the one that .ci/go-version pins for releases.
TOOLCHAIN = installed
install: TOOLCHAIN = pinned

.PHONY: build static install site demo demo-rust bench measure compare compare-rust
build: ## build bin/rpp-node
	@.ci/build '$(TOOLCHAIN)'

static: ## build a static bin/rpp-node, which needs no libraries and cannot use GPUs
	go build -buildvcs=auto -tags nogpu -o bin/rpp-node ./cmd/rpp-node

install: ## install the program, manual pages, shell completion and systemd units below PREFIX (default: /usr/local); builds with the Go of releases, unless TOOLCHAIN=installed
	@.ci/build '$(TOOLCHAIN)'
	@.ci/install '$(DESTDIR)$(patsubst ~/%,$(HOME)/%,$(PREFIX))'

site: ## build the manual as a web site with a search, which works offline, in artifacts/site (needs mdBook, or cargo to build it)
	@mdbook=$$(.ci/mdbook) && go run ./cmd/tools/site "$$mdbook" artifacts/site

demo: ## on a local cluster, have a new worker join a running proof, and kill a worker and the leader; DEMO_STAY=1 keeps the cluster running, and DEMO_FLAGS takes --verbose or --aggregate
	@.ci/build '$(TOOLCHAIN)'
	@bin/rpp-node demo $(DEMO_FLAGS) $(if $(filter-out 0,$(DEMO_STAY)),--stay)

demo-rust: build ## prove Plonky3's Keccak AIR with Plonky3's prover and with ours, and print both times
	RPP_NODE='$(CURDIR)/bin/rpp-node' cargo run --release --locked --manifest-path prover/rust/Cargo.toml \
		--features p3-maybe-rayon-08/parallel --example keccak

bench: ## run the Go benchmarks of every package
	go test -run '^$$' -bench . -benchmem ./...

measure: ## time this tree against the last release and the published figures, in alternating pairs; MEASURE takes names and flags, such as --help
	go run ./cmd/tools/measure $(MEASURE)

compare: static ## time this build against released Plonky3 in alternating runs (variables: PAIRS, CELLS, UPSTREAM)
	peer='$(UPSTREAM)'; [ -n "$$peer" ] || peer=$$(scripts/compare_rust.sh build) || exit; \
	bin/rpp-node bench compare --upstream "$$peer" --pairs $(PAIRS) $(CELLS)

compare-rust: build ## time the Rust crate against tuned and default builds of Plonky3 (variables: PAIRS, CELLS)
	scripts/compare_rust.sh time --pairs $(PAIRS) $(CELLS)

.PHONY: compare-shards
compare-shards: ## time split proofs on up to 16 slowed workers
	go run ./cmd/tools/measure split $(MEASURE)

##### Check

# .ci/checks.txt groups these targets into checks, and says when each target runs.
.PHONY: $(shell .ci/checks tier core edited queued extra) test-long test-full test-rust-full compat check check-changed

test: ## run the short tests of every package, and list the slowest and the failed tests
	scripts/test.sh --short

test-long: ## run the tests that 'make test' skips or reduces, including clusters of real processes
	scripts/test.sh --long

test-long-unit: ## run the long tests of the prover, the scheduler and the store
	scripts/test.sh --long --unit --logs logs/unit

test-long-integration: ## run the long tests of the cluster and the commands
	scripts/test.sh --long --integration --logs logs/integration

test-full: ## run the short and the long tests together
	scripts/test.sh --unit --integration

check: ## run vet and the short tests; use it before every commit
	go vet ./...
	scripts/test.sh --short

check-changed: ## run every check outside CI's core whose inputs were edited since it last passed, however long that takes
	@+.ci/run --due

test-rust: build ## lint and test the Rust crate, and compare the prover with released Plonky3 in 60 cases
	.ci/rust

conformance: build ## compare the prover with released Plonky3 in 300 cases, and have Plonky3 verify every family (needs cargo)
	.ci/rust conformance

conformance-full: build ## compare the prover with released Plonky3 in 3,500 cases of all configurations
	.ci/rust full

test-rust-projects: build ## run Plonky3's own tests, and build the crate in other projects
	.ci/rust projects

test-rust-full: conformance-full test-rust-projects ## run both of these

test-rust-service: build ## run a Rust service through ten lifetimes of its certificate, on a cluster whose voters fail
	.ci/rust service

test-rust-targets: ## compile the Rust crate for macOS, Android and Windows
	.ci/rust targets

test-rust-arm64: build ## test the Rust crate for arm64 under qemu-user
	.ci/rust arm64

race: ## run the short tests of assembled nodes, of Raft and of the worker under the race detector; ALL=1 adds their long tests
	.ci/race cluster

race-others: ## run the other concurrent packages under the race detector; ALL=1 adds sequential and slow packages
	.ci/race others

demo-aggregate: build ## run the demo with an aggregate
	bin/rpp-node demo --aggregate

demo-portable: ## run the demo with the code for macOS
	go run -tags portable ./cmd/rpp-node demo --aggregate

.PHONY: release
release: ## build a release of the commit into dist/ (see scripts/build_release.sh for options)
	scripts/build_release.sh

release-check: ## check that a release is reproducible, signed and installable, and that mock builds are refused
	.ci/release

compat-api: ## compare the public names in Go and Rust with their lists, and the JSON output with that of the last release
	go run ./cmd/tools/compat
	.ci/rust api

compat: compat-api compat-releases ## check that the Go API, Rust crate, commands, JSON, protocol and metrics of the last release, and the stored data of each release, still work

compat-releases: build
	@. .ci/parts; \
	part go test -vet=off -run '^TestCompat' ./cmd/rpp-node; \
	part env GATE=1 go test -vet=off -timeout 4h -run '^TestDataOfReleasesOpen$$' ./cluster/node/local; \
	part .ci/rust compat; \
	end_parts

test-manipulation: ## forge quorums and manipulate proofs of every family, and show why each attempt is rejected
	@out=$$(GATE=1 SCALE=20 go test -count=1 -v -run '^(TestManipulation|TestForgedClaims)$$' ./prover/circuit/circuittest 2>&1); failed=$$?; \
	echo "$$out" | grep -v '^ *\(===\|--- PASS\|PASS$$\|ok \)'; exit $$failed

kernels: ## run the kernel tests with this CPU's other kernel sets; ALL=1 runs all tests of the prover
	.ci/kernels

cross-types: ## type-check all packages and tests for macOS on arm64
	go run ./cmd/tools/crosstypes

cross: ## vet all packages and tests, and link rpp-node, for macOS on arm64; check the Go library for Windows and WebAssembly; ALL=1 adds Linux on arm64 and macOS on amd64
	.ci/cross

arm64: ## compile for arm64, and run the short kernel tests under qemu-user
	.ci/arm64

avx512: ## run the short kernel tests in an emulator, unless this CPU has AVX-512
	grep -qw avx512vl /proc/cpuinfo || .ci/avx512

fuzz: ## run every fuzz target for FUZZTIME (default: 5s)
	.ci/fuzz $(FUZZTIME)

web := cluster/monitor/console/web
$(web)/node_modules: $(web)/package-lock.json
	npm ci --loglevel=error --prefix $(web)

bin/tools/actionlint: Makefile
	GOBIN='$(CURDIR)/$(@D)' go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12

lint: $(web)/node_modules bin/tools/actionlint ## check go.mod, and run vet, staticcheck, shellcheck, actionlint, tsc and oxlint (needs Node.js 26 and shellcheck)
	.ci/lint

licence-check: ## check that every compiled module has an allowed licence
	go run ./cmd/tools/licences

vuln: ## scan for known vulnerabilities; VULNDB names an offline database as a zip file, a tar archive or a folder (default: the online database)
	.ci/vuln '$(patsubst ~/%,$(HOME)/%,$(VULNDB))'

##### Generate

.PHONY: generate nonces
generate: ## run all generators (needs clang-22 and Node.js 26)
	go generate ./...

generate-check: ## fail if a generated file differs from the output of its generator
	.ci/generated

nonces: ## run the tests, and record the proof-of-work nonces that they use
	@used=$$(mktemp) && RPP_TEST_RECORD_NONCES=$$used GOFLAGS='$(GOFLAGS) -count=1' scripts/test.sh && \
	LC_ALL=C sort -u $$used > prover/platform/testenv/testdata/nonces.txt && rm $$used

##### Gates
#
# A gate is an acceptance test that prints a line of figures. It asserts bytes, counts, memory or virtual time.
# Each gate is a target gate-NAME in .ci/checks.txt. It divides its work by SCALE, which is 1 for
# the full run and 10 in CI. If a check was skipped, the last line of the output lists it.

gates = $(filter-out $(EXCEPT),$(filter gate-%,$(shell .ci/checks tier core edited queued)))
SCALE ?= 1
export SCALE

.PHONY: gates gates-small
gates: ## run every gate at full size, except the tier "extra" and those that EXCEPT lists
	@+.ci/steps $(gates)

gates-small: ## run the same gates at a tenth of their size
	@+SCALE=10 .ci/steps $(gates)

gate-upgrade: ## upgrade a cluster of the last release node by node under load, downgrade it, upgrade it again, and run the Go programs of that release's guides
	@.ci/gate $@ upgrade ./cmd/tools/compat TestUpgradeGate \
		upgrade-plans ./cmd/tools/compat TestUpgradeOfPlansGate

gate-upgrade-splits: ## upgrade a cluster node by node while it splits proofs, and downgrade it
	@.ci/gate $@ upgrade-splits ./cmd/tools/compat TestUpgradeDuringSplitsGate

gate-memory: ## check that the peak memory of proofs from 256 MiB up is predicted, and that limits are enforced
	@.ci/gate $@ memory ./cmd/rpp-node TestMemoryGate \
		node-memory ./cluster/worker/child TestNodeMemoryGate \
		frugal-family ./cluster/test/process TestFrugalFamilyGate \
		engine-memory ./cmd/rpp-node/internal/pipe TestEngineMemoryGate \
		entry-memory ./cmd/rpp-node/internal/pipe TestEntryPointsMemoryGate \
		worker-memory ./cluster/worker/child TestWideKeyMemoryGate

gate-sim: ## simulate clusters under faults; no job may be lost, duplicated, unverified or stuck, voters must agree, few seeds may waste time, and bursts must not undo a long proof
	@.ci/gate $@ sim ./cluster/test/sim 'Test(|Attached|Aggregate|Mixed|Group|Hiding)Seeds' \
		bursts ./cluster/test/sim TestBurstsGate

gate-bubble: ## run clusters in virtual time with crashes, power losses and partitions; check durability and failover time
	@.ci/gate $@ bubble ./cluster/test/bubble 'TestBubble(|Gate)' \
		raft ./cluster/internal/replication/raft TestChaosGate

gate-process: ## run real processes with kills, pauses, partitions, full disks and flipped bits (needs root)
	@.ci/gate $@ process ./cluster/test/process TestProcessGate

gate-shards: ## share proofs among workers while shards move, rows are corrupted and each role is killed (needs root)
	@.ci/gate $@ shards ./cluster/test/process TestShardsGate \
		heavy-faults ./cluster/test/process TestHeavyFaultsGate \
		join ./cluster/test/process TestJoinGate \
		large-key ./cluster/test/process TestLargeKeyGate \
		shared-key ./cluster/test/process TestSharedKeyGate \
		rust-key ./cluster/test/process TestRustKeyGate \
		random-splits ./prover/engine TestRandomSplitsGiveTheWholeProof \
		random-takeovers ./prover/engine TestRandomTakeoversGiveTheWholeProof \
		random-joins ./prover/usercircuit TestHelpersThatJoinAndLeaveGiveTheWholeProof

gate-console: $(web)/node_modules ## test every console view in Chromium for accessibility, and watch real proofs being split; writes screenshots to artifacts/console
	@.ci/gate $@ console ./cluster/monitor/console TestConsoleGate console-live ./cluster/monitor/console TestLiveGate

gate-site: site ## check every link of the manual's site, and search the site in Chromium without a network
	@.ci/gate $@ site ./cmd/tools/site TestSiteGate

.PHONY: console-images
console-images: $(web)/node_modules ## take the manual's screenshots of the console again, into docs/images (needs Chromium; starts a cluster)
	go test -vet=off -count=1 ./cluster/monitor/console -run TestManualImagesShowThisPage -update-images

GPU ?= opencl
gate-gpu: ## compare the results of OpenCL and of the PTX with CPU results, count waits and copies, run the trial script, and test a faulty GPU worker (needs root; default: GPU=opencl, such as PoCL)
	@export RPP_TEST_GPU=$(GPU); .ci/gate $@ 'gpu[-a-z]*' ./prover/gpu/internal/steps 'Test.*' \
		'gpu[-a-z]*' ./prover/gpu/internal/goldilocks/steps 'Test.*' \
		'gpu[-a-z]*' ./prover/gpu 'Test(FieldsTakeTurns|TimesComeFromTheDriver)' \
		gpu-library ./prover/p3/p3gpu TestProgramKnowsWhereItsProofsWereMade \
		gpu-halt ./cmd/internal/gpus TestSignalsLeaveNoWorkInFlight \
		gpu-trial ./cmd/internal/gpus TestTrialScriptGate \
		gpu-worker ./cluster/test/process TestGPUWorkerGate \
		gpu-cancel ./cluster/test/process TestCancelledJobsKeepTheGPUProcessGate

gate-verifier: ## check that mutated proofs are rejected without a panic, and that every rejection code occurs
	@.ci/gate $@ verifier ./prover/system/verifier TestMutants \
		recursive-verifier ./prover/aggregate/internal/check TestMutantsGate

gate-circuits: ## check that false statements, manipulated proofs and circuits with a missing constraint are detected
	@.ci/gate $@ circuits ./prover/circuit/circuittest TestCircuitsGate \
		machine ./prover/aggregate/internal/machine TestMachineGate \
		data-flow ./prover/aggregate TestReleasedProgramsHashAllAdvice

gate-cluster: ## test a cluster in one process with kills under load, flipped bits in files, and 64 excess clients; preload and prove every variant; restore and recover 400 damaged backups
	@.ci/gate $@ cluster ./cluster/node/local TestClusterGate \
		preload ./cluster/node/local TestPreloadAndRotate \
		backups ./cluster/node 'Test(RestoreOf|RecoveryFrom)ADamagedBackup'

gate-fleet: ## let 2,000 workers join with one token and disappear; no job may be lost, and the state must not grow
	@.ci/gate $@ fleet ./cluster/test/process TestFleetGate

gate-full-state: ## restore, back up, restart and extend a cluster with 200,000 finished and 100,000 waiting jobs, on voters that are limited to 2 GiB; no job may be lost (needs root)
	@.ci/gate $@ full-state ./cluster/test/process TestFullStateGate

gate-attached: ## prove a 4 GB attached trace, directly and relayed, with a killed worker and a killed caller, and search crash reports for secrets (needs 20 GiB)
	@.ci/gate $@ attached ./cluster/test/process TestAttachedGate \
		crashes ./cluster/test/process TestCrashGate

gate-heavy: ## check the bytes and the memory of heavy splits on up to 16 workers, and simulate a day of work stealing (needs root, cargo and 12 GiB)
	@.ci/gate $@ split-heavy ./cluster/test/process TestHeavySplitGate \
		split-memory ./cluster/test/process TestSplitMemory \
		stealing-day ./cluster/test/sim TestStealingDay

gate-aggregate-cluster: ## aggregate in a cluster with a killed worker and a killed leader, compare the bytes, and count the proofs for each of 100 blocks of a history
	@.ci/gate $@ aggregate-cluster ./cluster/test/process TestAggregateGate

gate-tenants: ## prove 10,000 circuits once each within bounded space, and release other tenants' jobs beside the costliest circuits; limit the memory for the admission of 1,000 extreme definitions; simulate a day of 200 workers and 20 tenants, and three hours of work stealing; stop all voters during a proof
	@.ci/gate $@ tenants ./cluster/node/local TestTenantsGate \
		admission ./cluster/node TestAdmissionGate \
		mixed-day ./cluster/test/sim TestMixedDayGate \
		stealing-day ./cluster/test/sim TestStealingHoursGate \
		spot ./cluster/test/sim TestSpotGate \
		outage ./cluster/test/process TestOutageGate

gate-years: ## simulate ten years of certificate renewal, expiry and revocation, with one disaster recovery, and 300 seeded lives of a cluster
	@.ci/gate $@ years ./cluster/node TestYearsGate \
		life ./cluster/node TestLifeGate

# The gate's machines have no internet access. At full size, they build a release, so they need its Go and the modules.
gate-runbook: ## follow the production checklist and docs/runbook.md, causing and resolving each incident (needs root)
	@[ '$(SCALE)' != 1 ] || GOTOOLCHAIN=go$$(cat .ci/go-version) go mod download
	@.ci/gate $@ checklist ./cluster/test/process TestChecklistGate runbook ./cluster/test/process TestRunbookGate

gate-capacity: ## make capacity forecasts and a plan from the recorded load of a real cluster (needs root)
	@.ci/gate $@ capacity ./cluster/test/process TestCapacityGate

gate-prediction: ## count the bytes that a cluster moves for users' circuits, and check its predictions of memory (variable: SEED)
	@.ci/gate $@ overhead ./cluster/test/prediction TestOverheadGate \
		prediction ./cluster/test/prediction TestPredictionGate

gate-monitoring: ## cause the event behind every metric and alert, and check the counts, the logs and the panels
	@.ci/gate $@ monitoring ./cluster/test/process TestMonitoringGate

gate-slow: ## make one of four workers ten times slower; the other workers must steal its jobs
	@.ci/gate $@ slow ./cluster/node/local TestSlowWorkerGate

gate-kubernetes: ## apply the Kubernetes manifests on a real API server, and recover a cluster with the programs of their pods (needs micromamba)
	@.ci/kubernetes
	@.ci/gate $@ recovery ./cmd/rpp-node TestContainerRecoveryGate

gate-systemd: ## run the Debian package under a real systemd, with crashes, a pool and the backup's timer (needs root)
	@.ci/systemd

gate-gpu-races: ## check the GPU kernels for data races, and that a removed barrier is detected (needs oclgrind)
	@export RPP_TEST_RACES=1; .ci/gate $@ gpu-races ./prover/gpu/internal/steps TestRacesGate \
		gpu-races ./prover/gpu/internal/goldilocks/steps TestRacesGate

gate-aggregate: ## aggregate 1 to 64 proofs, and refuse a bad child in every place
	@.ci/gate $@ aggregate ./prover/aggregate 'Test(LeavesGate|TrapUnconstrainedAdvice)'

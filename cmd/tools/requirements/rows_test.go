package requirements

// row is a requirement. Its number never changes.
type row struct {
	number  int
	promise string
	shown   []string // tests, as folder.TestName; scripts, as files; gates, as make targets
	notYet  string   // why the requirement is not met; empty if it is met
}

// part is a group of related requirements.
type part struct {
	title string
	rows  []row
}

var parts = []part{
	{"Build, version, configuration", []row{
		{1, "Each commit has one reproducible release build, with a bill of materials and signed checksums", []string{"make release-check"}, ""},
		{2, "The release check detects a build that contains a mock prover", []string{"make release-check"}, ""},
		{3, "The release check detects a build without the Plonky3 backend", []string{"make release-check"}, ""},
		{4, "A node rejects a mock proof", []string{"prover/circuit/family.TestJudgeRejects"}, ""},
		{5, "An invalid configuration stops a node before it starts, with exit code 2 and the name of the configuration key", []string{"cmd/rpp-node.TestEveryConfigurationErrorNamesItsKey"}, ""},
		{6, "A node refuses to start if its proofs would not reach the requested security level", []string{"prover/system/soundness.TestFloorOfTheProfiles", "prover/circuit/family.TestFloor"}, ""},
		{7, "A circuit never changes unless its version changes", []string{"cmd/rpp-node/testdata/script/manifest.txt", "cmd/rpp-node/internal/keycmd.TestEditedManifests", "prover/circuit.TestVersions"}, ""},
		{8, "Nodes can be upgraded one at a time under load", []string{"make gate-upgrade"}, ""},
	}},
	{"Keys", []row{
		{9, "`validator proofs preload` gives every node the proving keys, and a second run changes nothing", []string{"cluster/node/local.TestPreloadAndRotate"}, ""},
		{10, "The proving keys of all families are listed with their fingerprint, size, epoch and the nodes that hold them", []string{"cluster/node/local.TestPreloadAndRotate"}, ""},
		{11, "The first job that needs a missing proving key causes that key to be derived", []string{"cluster/node/local.TestClusterProves"}, ""},
		{12, "Proving keys survive a restart", []string{"cluster/node/local.TestStartedAgain"}, ""},
		{13, "A corrupted proving key is never used", []string{"store/keycache.TestDamage", "store/keydir.TestEveryFlipIsMended"}, ""},
		{14, "Circuits and their keys are checked against a manifest of checksums", []string{"cmd/rpp-node/testdata/script/manifest.txt", "cmd/rpp-node/internal/keycmd.TestEditedManifests"}, ""},
		{15, "A new node gets its proving keys from other nodes", []string{"cluster/node/local.TestVotersComeAndGo"}, ""},
		{16, "Evictions of proving keys from memory are limited and counted", []string{"store/keycache/lru.TestEvictsWhatWasUnusedForLongest", "cluster/worker/child.TestKeys"}, ""},
		{17, "A partly written proving key is never served", []string{"store/keydir.TestGC", "store/keydir.TestPutFails"}, ""},
		{18, "`keys rotate` starts a new key epoch, and earlier proofs still verify", []string{"cluster/node/local.TestPreloadAndRotate"}, ""},
		{19, "A validator's voting key can be replaced, after which the old key is invalid", []string{"cmd/rpp-node/testdata/script/cluster.txt", "store/signer.TestKilled", "store/signer.TestResume"}, ""},
		{20, "One command contains an incident in which a manipulated proof was accepted", []string{"cluster/node.TestLeaderLies", "make gate-runbook"}, ""},
		{21, "A node reports when the proving keys were last rotated", []string{"cluster/monitor/health.TestPromisedFields"}, ""},
		{22, "No worker makes a proof for a key epoch that has ended", []string{"cluster/node/local.TestPreloadAndRotate"}, ""},
	}},
	{"Proofs", []row{
		{23, "Transactions: an invalid transaction cannot be proved", []string{"prover/circuit/ledger/ledgertest.TestEveryLieIsCaught"}, ""},
		{24, "State transitions: a proof cannot create coins, reorder transactions or claim a different root", []string{"prover/circuit/ledger/ledgertest.TestEveryLieIsCaught"}, ""},
		{25, "Pruning: the kept data and the removed data together equal the original data", []string{"prover/circuit/pruning/pruningtest.TestEveryLieIsCaught"}, ""},
		{26, "Uptime: no gap exceeds the limit, and the number of hours is exact", []string{"prover/circuit/uptime/uptimetest.TestEveryLieIsCaught"}, ""},
		{27, "Consensus: more than two thirds of the voting power voted for this block, and each vote counts once", []string{"prover/circuit/consensus/consensustest.TestEveryLieIsCaught"}, ""},
		{28, "The cluster makes identity proofs and recursive proofs", nil, "there is no identity family. The cluster does make recursive proofs: see the requirements 90 to 92"},
		{29, "The program states that the proofs of the built-in families are succinct, but do not hide the witness", []string{"cmd/rpp-node/testdata/script/usage.txt"}, ""},
		{30, "A proof can be verified offline, on any machine", []string{"prover/proof.TestVerifyRefuses", "cmd/rpp-node/testdata/script/verify_key.txt"}, ""},
		{31, "A witness always gives the same proof, regardless of the machine and the number of workers", []string{"prover/circuit/family.TestMakeIsDeterministic", "prover/engine/stark.TestShards"}, ""},
		{32, "A proof becomes invalid if any public value is changed", []string{"prover/circuit/consensus.TestEveryPublicValue", "prover/system/verifier.TestTapeBindsEveryField"}, ""},
		{33, "A proof file that exceeds the size limit is refused before it is read", []string{"cluster/api.TestBodiesThatAreTooLong"}, ""},
		{34, "A malformed proof never crashes the verifier", []string{"make gate-verifier", "prover/system/verifier.FuzzVerify"}, ""},
		{35, "A GPU makes the same proof as a CPU", []string{"make gate-gpu"}, ""},
		{36, "GPUs can be disabled, and the health report shows this", []string{"cluster/monitor/health.TestGPUSwitches", "cluster/test/process.TestGPUWorkerGate"}, ""},
		{37, "If a GPU fails, the CPU takes over", []string{"prover/gpu/internal/steps.TestFallBack", "cluster/test/process.TestGPUWorkerGate"}, ""},
	}},
	{"The cluster", []row{
		{38, "A node that joins gets work at once, and the cluster notices at once when a node leaves", []string{"cluster/node/local.TestVotersComeAndGo", "cluster/internal/membership/gossip.TestKill"}, ""},
		{39, "A job survives the loss of the leader, and has exactly one result", []string{"make gate-cluster", "cluster/worker.TestLeaderChange"}, ""},
		{40, "A minority of the voters cannot make decisions, and rejoins after the partition", []string{"cluster/internal/replication/raft.TestMinority", "make gate-process"}, ""},
		{41, "One slow worker does not slow down the whole cluster", []string{"cluster/test/sim.TestSlowWorkerCostsLittle", "cluster/node/local.TestSlowWorkerGate"}, ""},
		{42, "A wrong result is detected, and its worker is quarantined", []string{"cluster/node/local.TestByzantineDevice"}, ""},
		{43, "Work that was done twice counts only once", []string{"cluster/worker.TestDuplicateGrants", "make gate-sim"}, ""},
		{44, "Urgent jobs run first, and a full queue tells clients when to retry", []string{"cluster/node/local.TestOverload", "scheduler.TestNoStarvation"}, ""},
		{45, "A whole cluster can run in one process", []string{"cluster/node/local.TestClusterProves"}, ""},
		{46, "Several workers can share one large proof", []string{"cluster/node/local.TestProofIsShared", "make gate-shards"}, ""},
		{47, "The complete state can be restored from a snapshot or a backup", []string{"cluster/node/local.TestBackupAndRestore", "cluster/internal/replication/raft.TestCut"}, ""},
	}},
	{"Tests and the stress test", []row{
		{48, "`scripts/test.sh` runs the tests and keeps their logs", []string{"scripts/test.sh"}, ""},
		{49, "The stress test's scenario file is accepted without changes", []string{"cmd/simnet/internal/scenario.TestShippedScenarios", "cmd/simnet/internal/scenario.TestReadForms"}, ""},
		{50, "The stress test signs votes with real keys", []string{"cmd/simnet.TestRun"}, ""},
		{51, "The summary and the CSV table have the fields that their format specifies", []string{"cmd/simnet.TestRun"}, ""},
		{52, "The analyser fails if a figure exceeds its limit", []string{"cmd/simnet.TestAnalyze"}, ""},
		{53, "The analyser fails if a measurement is missing", []string{"cmd/simnet.TestAnalyze"}, ""},
		{54, "The stress test requires that a consensus proof takes at most 5.5 s (p95)", []string{"cmd/simnet.TestAnalyze", "cmd/simnet.TestMeasureStress"}, ""},
		{55, "The stress test requires that verifying a consensus proof takes at most 3.2 s (p95)", []string{"cmd/simnet.TestAnalyze", "cmd/simnet.TestMeasureStress"}, ""},
		{56, "Every manipulated proof is rejected, even if its commitments were recomputed", []string{"cmd/simnet.TestRun", "prover/circuit/consensus/consensustest.TestForgeriesOfAnyWitness", "prover/circuit/circuittest.TestManipulation"}, ""},
		{57, "One command shows each manipulation and why it is rejected", []string{"make test-manipulation"}, ""},
		{58, "The results of the last three nightly runs are available", []string{"scripts/nightly.sh"}, ""},
		{59, "Times and sizes can be measured for each family", []string{"cmd/rpp-node.TestFamilies"}, ""},
	}},
	{"Monitoring", []row{
		{60, "A metric records the duration of proofs", []string{"cluster/monitor/metrics.TestPromisedMetrics"}, ""},
		{61, "A metric records the duration of verifications", []string{"cluster/monitor/metrics.TestPromisedMetrics"}, ""},
		{62, "Failures are counted by reason", []string{"cluster/monitor/metrics.TestMethodsMoveTheirSeries"}, ""},
		{63, "A metric records the size of proofs", []string{"cluster/monitor/metrics.TestPromisedMetrics"}, ""},
		{64, "Manipulation attempts are counted", []string{"cluster/node/internal/telemetry.TestWitnessTamper", "cluster/node.TestLeaderLies"}, ""},
		{65, "Hits, misses and evictions in the cache of proving keys are counted", []string{"cluster/node/local.TestMetricsEverywhere"}, ""},
		{66, "Every panel of the dashboards has data", []string{"make gate-monitoring"}, ""},
		{67, "Slow proofs raise a warning after two minutes", []string{"cluster/internal/monitoring.TestAlerts", "make gate-monitoring"}, ""},
		{68, "An accepted manipulation raises an alert at once", []string{"cluster/internal/monitoring.TestAlerts", "make gate-monitoring"}, ""},
		{69, "Failures that are not followed by a success raise an alert", []string{"cluster/internal/monitoring.TestAlerts", "make gate-monitoring"}, ""},
		{70, "`/status/node` contains `backend_health.plonky3` with all its fields", []string{"cluster/monitor/health.TestPromisedFields"}, ""},
		{71, "Every node reports the status of the whole cluster", []string{"cluster/node/local.TestStatusEverywhere"}, ""},
		{72, "A node with too many errors becomes degraded, but stays ready", []string{"cluster/monitor/health.TestLevels"}, ""},
		{73, "A metric records GPU utilisation", []string{"cluster/test/process.TestGPUWorkerGate"}, ""},
		{74, "The log lines of the prover and of the verifier can be filtered", []string{"cluster/node/internal/telemetry.TestRefusedByTheCluster", "make gate-runbook"}, ""},
	}},
	{"Incidents and evidence", []row{
		{75, "The steps in the runbook end a latency spike", []string{"make gate-runbook"}, ""},
		{76, "A quarantine entry stays in effect until an operator removes it", []string{"cluster/state/fsm.TestQuarantine"}, ""},
		{77, "The previous software version starts on the same data", []string{"make gate-upgrade"}, ""},
		{78, "A restart with cleared caches loses nothing", []string{"make gate-runbook"}, ""},
		{79, "Every action leaves an audit record, and a modified record is detected", []string{"cluster/node/local.TestAuditLogs", "store/audit.TestVerifyFindsEveryChange"}, ""},
		{80, "Nobody gets access without a certificate or a token", []string{"cluster/node/local.TestOutsiders", "cluster/api.TestEveryRouteAsksForTheRight"}, ""},
		{81, "Dangerous commands can be configured to require two approvals", []string{"cluster/state/fsm.TestDualControl", "cmd/rpp-node/testdata/script/control.txt"}, ""},
		{82, "One command creates a signed evidence archive", []string{"cmd/rpp-node/internal/incident.TestBundle"}, ""},
		{83, "The events between two points in time can be exported", []string{"cmd/rpp-node/internal/incident.TestFigures", "cmd/rpp-node/internal/incident.TestBundle"}, ""},
	}},
	{"Capacity", []row{
		{84, "The benefit of an additional device can be predicted before it is bought", []string{"make gate-capacity", "cmd/rpp-node/internal/capacity.TestAssumedTimes", "cluster/test/process.TestMeasureCapacity"}, ""},
		{85, "The planner finds the cheapest set of devices that meets a target", []string{"make gate-capacity", "cmd/rpp-node/internal/capacity.TestPlan"}, ""},
		{86, "The status shows the actual and the possible throughput of workers", []string{"cmd/rpp-node/testdata/script/capacity.txt", "cluster/internal/recording/usage.TestSharedCores"}, ""},
	}},
	{"Users' own circuits", []row{
		{87, "A cluster proves a user's own circuit from files, and the proof equals that of the user's machine", []string{"cmd/rpp-node.TestClusterCircuitsGuide", "cmd/rpp-node/testdata/script/proofs.txt"}, ""},
		{88, "An operator decides whether a cluster takes users' circuits, and sets their security floor", []string{"cmd/rpp-node/testdata/script/proofs.txt"}, ""},
		{89, "A Rust program proves in a cluster when `RPP_AS` is set, and on its own machine if the cluster makes no proof", []string{"make test-rust"}, ""},
	}},
	{"Aggregation", []row{
		{90, "A cluster turns the proofs of many jobs into one proof, which equals that of `rpp-node aggregate`", []string{"cmd/rpp-node/testdata/script/aggregations.txt", "make gate-aggregate-cluster"}, ""},
		{91, "During an aggregation, a lost worker costs only the nodes that it ran, and a lost leader costs none", []string{"make gate-aggregate-cluster"}, ""},
		{92, "The cost of appending a block to a history does not grow with the length of the history", []string{"make gate-aggregate-cluster"}, ""},
	}},
}

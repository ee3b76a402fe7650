package main

// row is a promise. Its number never changes.
type row struct {
	number  int
	promise string
	shown   []string // tests, as folder.TestName; scripts, as files; gates, as make targets
	notYet  string   // why nothing shows it; empty if something does
}

// part is rows that belong together.
type part struct {
	title string
	rows  []row
}

var parts = []part{
	{"Build, version, configuration", []row{
		{1, "A commit has one release build, with its parts list and signed checksums", []string{"make release-check"}, ""},
		{2, "A build with mock proofs is found out", []string{"make release-check"}, ""},
		{3, "A build without Plonky3 is found out", []string{"make release-check"}, ""},
		{4, "A node takes no mock proof", []string{"prover/proving.TestJudgeRejects"}, ""},
		{5, "A wrong configuration ends before the start, with exit code 2 and the key's name", []string{"cmd/rpp-node.TestEveryConfigurationErrorNamesItsKey"}, ""},
		{6, "The bits of security that are asked for are attained, or the start is refused", []string{"prover/soundness.TestFloorOfTheProfiles", "prover/proving.TestFloor"}, ""},
		{7, "A circuit never changes under its version", []string{"cmd/rpp-node/testdata/script/manifest.txt", "cmd/rpp-node/internal/keycmd.TestEditedManifests", "prover/circuit.TestVersions"}, ""},
		{8, "Nodes are upgraded one by one under load", []string{"make gate-upgrade"}, ""},
	}},
	{"Keys", []row{
		{9, "`validator proofs preload` has every node hold the keys; again, it does nothing", []string{"cluster/local.TestPreloadAndRotate"}, ""},
		{10, "All families' keys are listed, with fingerprint, size, epoch and the nodes that hold them", []string{"cluster/local.TestPreloadAndRotate"}, ""},
		{11, "The first proof brings a key that is not there", []string{"cluster/local.TestClusterProves"}, ""},
		{12, "Keys survive a restart", []string{"cluster/local.TestStartedAgain"}, ""},
		{13, "A damaged key is never used", []string{"store/keycache.TestDamage", "store/keydir.TestEveryFlipIsMended"}, ""},
		{14, "Circuits and keys are checked against a manifest of checksums", []string{"cmd/rpp-node/testdata/script/manifest.txt", "cmd/rpp-node/internal/keycmd.TestEditedManifests"}, ""},
		{15, "A new node gets its keys from others", []string{"cluster/local.TestVotersComeAndGo"}, ""},
		{16, "Evictions from memory are bounded and counted", []string{"store/keycache/lru.TestEvictsWhatWasUnusedForLongest", "cluster/worker/child.TestKeys"}, ""},
		{17, "A half-written key is never served", []string{"store/keydir.TestGC", "store/keydir.TestPutFails"}, ""},
		{18, "`keys rotate` begins a new epoch; proofs of before still verify", []string{"cluster/local.TestPreloadAndRotate"}, ""},
		{19, "A validator's voting key is replaced, and the old one is of no use afterwards", []string{"cmd/rpp-node/testdata/script/cluster.txt", "store/signer.TestKilled", "store/signer.TestResume"}, ""},
		{20, "One command contains an accepted manipulation", []string{"cluster/node.TestLeaderLies", "make gate-runbook"}, ""},
		{21, "A node says when keys were last rotated", []string{"cluster/health.TestPromisedFields"}, ""},
		{22, "No worker proves for an epoch that has ended", []string{"cluster/local.TestPreloadAndRotate"}, ""},
	}},
	{"Proofs", []row{
		{23, "Transactions: what is not allowed can't be proved", []string{"prover/circuit/ledger/ledgertest.TestEveryLieIsCaught"}, ""},
		{24, "State transitions: no coin from nowhere, no other order, no other root", []string{"prover/circuit/ledger/ledgertest.TestEveryLieIsCaught"}, ""},
		{25, "Pruning: what was kept and what was removed make the whole", []string{"prover/circuit/pruning/pruningtest.TestEveryLieIsCaught"}, ""},
		{26, "Uptime: no gap above the limit, exact hours", []string{"prover/circuit/uptime/uptimetest.TestEveryLieIsCaught"}, ""},
		{27, "Consensus: more than two thirds of the power, each vote once and for this block", []string{"prover/circuit/consensus/consensustest.TestEveryLieIsCaught"}, ""},
		{28, "Identity proofs, and proofs of proofs", nil, "neither family exists"},
		{29, "Proofs are said to be succinct, not hiding", []string{"cmd/rpp-node/testdata/script/usage.txt"}, ""},
		{30, "A proof is verified offline, on any machine", []string{"prover/proof.TestVerifyRefuses", "cmd/rpp-node/testdata/script/verify_key.txt"}, ""},
		{31, "A witness has one proof, wherever and by however many it is made", []string{"prover/proving.TestMakeIsDeterministic", "prover/stark.TestShards"}, ""},
		{32, "No public value can be changed", []string{"prover/circuit/consensus.TestEveryPublicValue", "prover/verifier.TestTapeBindsEveryField"}, ""},
		{33, "A proof file above its limit is refused before it is read", []string{"cluster/api.TestBodiesThatAreTooLong"}, ""},
		{34, "A malformed proof never stops the verifier", []string{"make gate-verifier", "prover/verifier.FuzzVerify"}, ""},
		{35, "A GPU's proof is a processor's", []string{"make gate-gpu"}, ""},
		{36, "GPUs can be switched off, and health says so", []string{"cluster/health.TestGPUSwitches", "cluster/test/process.TestGPUWorkerGate"}, ""},
		{37, "A GPU that fails is replaced by the processor", []string{"prover/gpu.TestFallBack", "cluster/test/process.TestGPUWorkerGate"}, ""},
	}},
	{"The cluster", []row{
		{38, "Who joins gets work at once, who leaves is missed at once", []string{"cluster/local.TestVotersComeAndGo", "cluster/gossip.TestKill"}, ""},
		{39, "A job outlives its leader, and has one result", []string{"make gate-cluster", "cluster/worker.TestLeaderChange"}, ""},
		{40, "A minority decides nothing, and comes back", []string{"cluster/raft.TestMinority", "make gate-process"}, ""},
		{41, "One slow worker does not slow all", []string{"make gate-slow"}, ""},
		{42, "A wrong result is found out, and its worker set aside", []string{"cluster/local.TestByzantineDevice"}, ""},
		{43, "Work that was done twice counts once", []string{"cluster/worker.TestDuplicateGrants", "make gate-sim"}, ""},
		{44, "Urgent jobs go first; a full queue says when to come again", []string{"cluster/local.TestOverload", "scheduler.TestNoStarvation"}, ""},
		{45, "One process can be the whole cluster", []string{"cluster/local.TestClusterProves"}, ""},
		{46, "Several workers share one large proof", []string{"cluster/local.TestProofIsShared", "make gate-shards"}, ""},
		{47, "The state comes back from a snapshot or a backup, whole", []string{"cluster/local.TestBackupAndRestore", "cluster/raft.TestCut"}, ""},
	}},
	{"Tests and the stress harness", []row{
		{48, "`scripts/test.sh` runs the tests and keeps their logs", []string{"scripts/test.sh"}, ""},
		{49, "The stress scenario's file is read as it is", []string{"cmd/simnet/internal/scenario.TestShippedScenarios", "cmd/simnet/internal/scenario.TestReadForms"}, ""},
		{50, "Votes are signed with real keys", []string{"cmd/simnet.TestRun"}, ""},
		{51, "Summary and table have the fields that their format names", []string{"cmd/simnet.TestRun"}, ""},
		{52, "The analyser fails above its limits", []string{"cmd/simnet.TestAnalyze"}, ""},
		{53, "The analyser fails where nothing was measured", []string{"cmd/simnet.TestAnalyze"}, ""},
		{54, "A consensus proof takes at most 5.5 s (p95)", []string{"cmd/simnet.TestRun"}, ""},
		{55, "Its verification takes at most 3.2 s (p95)", []string{"cmd/simnet.TestRun"}, ""},
		{56, "Every manipulated proof is refused, with commitments computed anew", []string{"cmd/simnet.TestRun", "prover/circuit/consensus/consensustest.TestForgeriesOfAnyWitness", "prover/circuit/circuittest.TestManipulation"}, ""},
		{57, "One command shows each manipulation and its refusal", []string{"make test-manipulation"}, ""},
		{58, "The last three nights' results are there", []string{"scripts/nightly.sh"}, ""},
		{59, "Each family has its times and sizes", []string{"cmd/rpp-node.TestFamilies"}, ""},
	}},
	{"Monitoring", []row{
		{60, "How long proofs take is measured", []string{"cluster/metrics.TestPromisedMetrics"}, ""},
		{61, "How long verification takes is measured", []string{"cluster/metrics.TestPromisedMetrics"}, ""},
		{62, "Failures are counted, with their reason", []string{"cluster/metrics.TestMethodsMoveTheirSeries"}, ""},
		{63, "Sizes of proofs are measured", []string{"cluster/metrics.TestPromisedMetrics"}, ""},
		{64, "Manipulations are counted", []string{"cluster/node.TestWitnessTamper", "cluster/node.TestLeaderLies"}, ""},
		{65, "Hits, misses and evictions of keys are counted", []string{"cluster/local.TestMetricsEverywhere"}, ""},
		{66, "Every panel of the dashboards has data", []string{"make gate-monitoring"}, ""},
		{67, "Slow proofs raise a warning after two minutes", []string{"cluster/internal/monitoring.TestAlerts", "make gate-monitoring"}, ""},
		{68, "An accepted manipulation raises an alert at once", []string{"cluster/internal/monitoring.TestAlerts", "make gate-monitoring"}, ""},
		{69, "Failures without a later success raise an alert", []string{"cluster/internal/monitoring.TestAlerts", "make gate-monitoring"}, ""},
		{70, "`/status/node` has `backend_health.plonky3` with every field", []string{"cluster/health.TestPromisedFields"}, ""},
		{71, "Every node tells how all are", []string{"cluster/local.TestStatusEverywhere"}, ""},
		{72, "Too many errors make a node degraded, not unready", []string{"cluster/health.TestLevels"}, ""},
		{73, "How busy GPUs are is measured", []string{"cluster/test/process.TestGPUWorkerGate"}, ""},
		{74, "Log lines of prover and verifier can be filtered", []string{"cluster/node.TestRefusedByTheCluster", "make gate-runbook"}, ""},
	}},
	{"Incidents and evidence", []row{
		{75, "The runbook ends a latency spike", []string{"make gate-runbook"}, ""},
		{76, "What was set aside stays so until somebody takes it back", []string{"cluster/fsm.TestQuarantine"}, ""},
		{77, "The release before starts on the same data", []string{"make gate-upgrade"}, ""},
		{78, "A restart with cleared caches loses nothing", []string{"make gate-runbook"}, ""},
		{79, "Every act leaves a record; a changed record is found", []string{"cluster/local.TestAuditLogs", "store/audit.TestVerifyFindsEveryChange"}, ""},
		{80, "Nobody gets in without certificate or token", []string{"cluster/local.TestOutsiders", "cluster/api.TestEveryRouteAsksForTheRight"}, ""},
		{81, "Dangerous acts can be made to need two people", []string{"cluster/fsm.TestDualControl", "cmd/rpp-node/testdata/script/control.txt"}, ""},
		{82, "One command packs signed evidence", []string{"cmd/rpp-node/internal/evidence.TestBundle"}, ""},
		{83, "What happened between two times can be exported", []string{"cmd/rpp-node/internal/incident.TestFigures", "cmd/rpp-node/internal/evidence.TestBundle"}, ""},
	}},
	{"Capacity", []row{
		{84, "What a further device gains is known before it is bought", []string{"make gate-capacity", "cmd/rpp-node/internal/capacity.TestAssumedTimes"}, ""},
		{85, "The cheapest fleet for a target is found", []string{"make gate-capacity", "cmd/rpp-node/internal/capacity.TestPlan"}, ""},
		{86, "Status says what workers make and could make", []string{"cmd/rpp-node/testdata/script/capacity.txt", "cluster/internal/usage.TestSharedCores"}, ""},
	}},
}

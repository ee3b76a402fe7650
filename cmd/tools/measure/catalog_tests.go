package main

import (
	"fmt"
	"slices"
)

// testMeasurements lists the Go tests named TestMeasureXxx.
var testMeasurements = slices.Concat(proverMeasurements, clusterMeasurements, splitMeasurements, faultMeasurements)

const (
	localTests      = "./cluster/node/local"
	processTests    = "./cluster/test/process"
	predictionTests = "./cluster/test/prediction"
	serversTests    = "./cluster/test/servers"
	benchTests      = "./cmd/rpp-node/internal/bench"
)

func cellOf(table, row, column string) cell { return cell{Table: table, Row: row, Column: column} }

func nodeCell(row string) cell { return cellOf("aggregates", row, "CPU time ÷ state/`block-512`") }

func throughputCell(column string) cell { return cellOf("throughput", "pruning/`block-512`", column) }

func fullStateCell(column string) cell { return cellOf("full-state", "300,000", column) }

// These are the rows of the tables about the caller.
const (
	plonky3Row    = "Plonky3's set-up"
	lightRow      = "light set-up, which saves a key of 2 KiB"
	firstRow      = "a first proof with that key, which sends the values"
	laterRow      = "a later proof with that key"
	plainRow      = "a proof of the same circuit without preprocessed columns"
	laterRatioRow = "a later proof with a key ÷ a proof without preprocessed columns"
)

var proverMeasurements = []measurement{
	{
		Name: "stress", About: "the runbook's stress test of consensus proofs",
		Package: "./cmd/simnet", Test: "TestMeasureStress", Pairs: 1,
		Figures: []figure{
			{Name: "prove-p95", About: "time to prove, p95", Unit: seconds, Limit: 5.5},
			{Name: "verify-p95", About: "time to verify, p95", Unit: milliseconds, Limit: 3.2},
		},
	},
	{
		Name: "aggregate", About: "each kind of node of an aggregate, beside state/block-512",
		Package: "./prover/aggregate", Test: "TestMeasureNodes",
		Figures: []figure{
			{Name: "lift", About: "CPU time of a lift ÷ the block", Cell: nodeCell("lift of state/`block-512`")},
			{Name: "join", About: "CPU time of a join ÷ the block", Cell: nodeCell("join")},
			{Name: "seal-poseidon2", About: "CPU time of a seal with the Poseidon2 tree ÷ the block", Cell: nodeCell("seal with the Poseidon2 tree")},
			{Name: "seal-keccak", About: "CPU time of a seal with the Keccak tree ÷ the block", Cell: nodeCell("seal with the Keccak tree")},
		},
	},
	{
		Name: "span", About: "work, span and modelled speed-ups of large proofs",
		Package: benchTests, Test: "TestMeasureSpan",
		Figures: slices.Concat(
			spanFigures("state", "state/`block-512`"),
			spanFigures("poseidon2-air-keccak", "Poseidon2 AIR, 2^15 | Keccak"), spanFigures("poseidon2-air-poseidon2", "Poseidon2 AIR, 2^15 | Poseidon2"),
			spanFigures("keccak-air-keccak", "Keccak AIR, 2^14 | Keccak"), spanFigures("keccak-air-poseidon2", "Keccak AIR, 2^14 | Poseidon2"),
		),
	},
	{
		Name: "span-model", About: "the model of many cores beside two real, idle cores",
		Package: benchTests, Test: "TestMeasureSpanModel",
		Figures: []figure{
			{Name: "state", About: "modelled ÷ measured time of state/block-512", Worse: neither},
			{Name: "poseidon2-air", About: "modelled ÷ measured time of the Poseidon2 AIR", Worse: neither},
		},
	},
	{
		Name: "gpu-hiding", About: "the host's part of a GPU's hiding proof, with a driver that runs nothing",
		Package: "./prover/gpu", Test: "TestMeasureHidingHost", Needs: []string{needLinux},
		Figures: []figure{{Name: "work", About: "the host's CPU time ÷ that of only deriving the masks and salts", Limit: 1.8}},
	},
}

func spanFigures(proof, row string) []figure {
	speedUp := func(part int) cell {
		return cell{Table: "span", Row: row, Column: "**modelled** speed-up on 8 and 16 cores", Part: part}
	}
	return []figure{
		{Name: proof + "-work", About: "work", Unit: milliseconds, Cell: cellOf("span", row, "work")},
		{Name: proof + "-span", About: "span", Unit: milliseconds, Cell: cellOf("span", row, "span")},
		{Name: proof + "-on8", About: "modelled speed-up on 8 cores", Worse: lower, Cell: speedUp(1)},
		{Name: proof + "-on16", About: "modelled speed-up on 16 cores", Worse: lower, Cell: speedUp(2)},
	}
}

var clusterMeasurements = []measurement{
	{
		Name: "throughput", About: "a cluster beside two local provers",
		Package: localTests, Test: "TestMeasureThroughput", Needs: []string{needLinux},
		Figures: []figure{
			{Name: "batch", About: "time of the cluster ÷ two local provers", Cell: throughputCell("time of the cluster ÷ two local provers")},
			{Name: "batch/base", About: "time of two local provers for 50 jobs", Unit: seconds, Worse: neither},
			{Name: "batch/subject", About: "time of the cluster for 50 jobs", Unit: seconds, Worse: neither},
			{Name: "voters-cpu", About: "the voters' CPU time per job", Unit: milliseconds, Cell: throughputCell("voters' CPU time per job")},
			{Name: "voters-share", About: "CPU time of the voters ÷ the devices"},
			{Name: "resting-cpu", About: "the idle voters' CPU time per second", Unit: milliseconds},
			{Name: "added-latency", About: "latency that an idle cluster adds", Unit: milliseconds, Cell: throughputCell("latency added by an idle cluster, p50")},
		},
	},
	{
		Name: "full-state", About: "a leader with 200,000 finished and 100,000 waiting jobs beside a leader with 1,000 jobs",
		Package: processTests, Test: "TestMeasureFullState", Needs: []string{needLinux}, Pairs: 5, MaxPairs: 5,
		Figures: []figure{
			{Name: "status", About: "CPU time of 'status' ÷ the small state", Limit: 2, Cell: fullStateCell("`status`")},
			{Name: "scrape", About: "CPU time of a scrape ÷ the small state", Limit: 2, Cell: fullStateCell("a scrape of the metrics")},
			{Name: "submission", About: "CPU time of a submission ÷ the small state", Limit: 2, Cell: fullStateCell("a submission")},
			{Name: "idle", About: "CPU time of an idle second ÷ the small state", Cell: fullStateCell("an idle second")},
			{Name: "restart", About: "CPU time of a restart, until the voter leads with its whole queue", Unit: seconds, Limit: 5, Cell: fullStateCell("a restart")},
		},
	},
	{
		Name: "overhead", About: "users' circuits on a cluster beside local mode",
		Package: predictionTests, Test: "TestMeasureOverhead", Needs: []string{needLinux},
		Figures: slices.Concat(
			overheadFigures("attached", "16 MiB, attached"), overheadFigures("stored", "16 MiB, stored"),
			overheadFigures("light", "82 MiB, attached, with light parameters"),
		),
	},
	{
		Name: "prediction", About: "predicted times of ten unseen circuits",
		Package: predictionTests, Test: "TestMeasurePrediction", Needs: []string{needLinux},
		Figures: []figure{
			{Name: "least", About: "lowest ratio of a time to its prediction", Worse: lower, Cell: cellOf("prediction", "time ÷ predicted time", "lowest")},
			{Name: "most", About: "highest ratio of a time to its prediction", Cell: cellOf("prediction", "time ÷ predicted time", "highest")},
		},
	},
	{
		Name: "key", About: "the light set-up and later calls of a Rust program",
		Package: processTests, Test: "TestMeasureKey", Needs: []string{needLinux, "cargo"},
		Figures: []figure{
			{Name: "set-up", About: "CPU time of the light set-up ÷ Plonky3's set-up", Cell: cellOf("caller-ratios", "light set-up ÷ Plonky3's set-up", "ratio of CPU times")},
			{Name: "call", About: "CPU time of a later proof ÷ a proof without preprocessed columns", Cell: cellOf("caller-ratios", laterRatioRow, "ratio of CPU times")},
			{Name: "set-up/base", About: "CPU time of Plonky3's set-up", Unit: seconds, Worse: neither, Cell: cellOf("caller", plonky3Row, "CPU time")},
			{Name: "set-up/subject", About: "CPU time of the light set-up", Unit: seconds, Worse: neither, Cell: cellOf("caller", lightRow, "CPU time")},
			{Name: "first", About: "CPU time of a first proof", Unit: seconds, Worse: neither, Cell: cellOf("caller", firstRow, "CPU time")},
			{Name: "call/subject", About: "CPU time of a later proof", Unit: seconds, Worse: neither, Cell: cellOf("caller", laterRow, "CPU time")},
			{Name: "call/base", About: "CPU time of a proof without preprocessed columns", Unit: seconds, Worse: neither, Cell: cellOf("caller", plainRow, "CPU time")},
			{Name: "plonky3-peak", About: "peak memory of Plonky3's set-up", Unit: mebibytes, Worse: neither, Cell: cellOf("caller", plonky3Row, "peak memory")},
			{Name: "light-peak", About: "peak memory of the light set-up", Unit: mebibytes, Cell: cellOf("caller", lightRow, "peak memory")},
			{Name: "first-peak", About: "peak memory of a first proof", Unit: mebibytes, Worse: neither, Cell: cellOf("caller", firstRow, "peak memory")},
			{Name: "later-peak", About: "peak memory of a later proof", Unit: mebibytes, Cell: cellOf("caller", laterRow, "peak memory")},
			{Name: "plain-peak", About: "peak memory of a proof without preprocessed columns", Unit: mebibytes, Cell: cellOf("caller", plainRow, "peak memory")},
		},
	},
	{
		Name: "admission", About: "the leader's costliest call for an extreme circuit",
		Package: "./cluster/node", Test: "TestMeasureAdmission",
		Figures: []figure{
			{Name: "register", About: "CPU time to register a circuit", Unit: milliseconds},
			{Name: "submit", About: "CPU time to admit a job", Unit: milliseconds},
		},
	},
	{
		Name: "feed", About: "a feed of 4 GB over a link of 1 Gbit/s, which needs 20 GiB",
		Package: processTests, Test: "TestMeasureFeed", Needs: []string{needLinux},
		Figures: []figure{
			{Name: "direct", About: "share of the link's rate", Worse: lower},
			{Name: "relayed", About: "share of the link's rate through a voter", Worse: lower},
		},
	},
	{
		Name: "history", About: "late blocks of a long history",
		Package: processTests, Test: "TestMeasureHistory", Needs: []string{needLinux}, Pairs: 40, MaxPairs: 80,
		Figures: []figure{{Name: "cpu", About: "the cluster's CPU time for a block from the 100th on ÷ a second block"}},
	},
	{
		Name: "capacity", About: "forecasts and a plan beside real clusters of two and three devices",
		Package: processTests, Test: "TestMeasureCapacity", Needs: []string{needLinux, needRoot}, Pairs: 1,
		Figures: []figure{
			{Name: "load", About: "utilisation of the two devices", Worse: neither},
			{Name: "change-error", About: "relative error in the predicted difference of p95"},
			{Name: "ratio-error", About: "relative error in the predicted ratio of p95"},
			{Name: "held", About: "share of the episodes inside the predicted 80 % interval", Worse: lower},
			{Name: "planned-devices", About: "devices that are planned from the first half", Worse: neither},
			{Name: "two-over-target", About: "p95 of two devices in the second half ÷ the target", Worse: neither},
			{Name: "three-over-target", About: "p95 of three devices in the second half ÷ the target"},
		},
	},
	{
		Name: "console", About: "the console's costs in Chromium",
		Package: "./cluster/monitor/console", Test: "TestMeasureConsole", Needs: []string{needLinux, "chromium", "npm"},
		Figures: []figure{
			{Name: "paint", About: "time to the first paint ÷ a plain table"},
			{Name: "update", About: "CPU time of the slowest view's update ÷ rebuilding that table"},
			{Name: "idle", About: "CPU time of five idle nodes with an open page ÷ without"},
			{Name: "failover", About: "time from a leader's death until the page shows its successor", Unit: seconds},
		},
	},
}

func overheadFigures(traces, row string) []figure {
	column := func(heading string) cell { return cellOf("overhead", row, heading) }
	return []figure{
		{Name: traces, About: "CPU time of the cluster ÷ local mode", Cell: column("cluster ÷ local mode")},
		{Name: traces + "/base", About: "CPU time of local mode", Unit: seconds, Worse: neither, Cell: column("local mode")},
		{Name: traces + "-client/subject", About: "CPU time of the client", Unit: seconds, Worse: neither, Cell: column("client")},
		{Name: traces + "-voters/subject", About: "CPU time of the voters", Unit: seconds, Worse: neither, Cell: column("voters")},
		{Name: traces + "-worker/subject", About: "CPU time of the worker", Unit: seconds, Worse: neither, Cell: column("worker")},
	}
}

var splitMeasurements = []measurement{
	{
		Name: "sharing", About: "state/block-512 on two workers beside one worker",
		Package: localTests, Test: "TestMeasureSharing",
		Figures: slices.Concat(
			sharingFigures("first", "two workers, first proof"), sharingFigures("next", "two workers, next proof"),
			sharingFigures("gigabit", "two workers, next proof, connections limited to 1 Gbit/s"),
		),
	},
	{
		Name: "four-participants", About: "state/block-512 with four participants, computed without a network",
		Package: localTests, Test: "TestMeasureFourParticipants",
		Figures: sharingFigures("four", "four participants, **computed** without a network"),
	},
	{
		Name: "bundle", About: "a bundle of 8 blocks on two workers beside one worker",
		Package: localTests, Test: "TestMeasureBundle", Figures: sharingFigures("bundle", "a bundle of 8 blocks on two workers"),
	},
	{
		Name: "heavy-split", About: "splits of shape A, which need 12 GiB",
		Package: processTests, Test: "TestMeasureHeavySplit", Needs: []string{needLinux, "cargo"},
		Figures: []figure{
			{Name: "cpu16", About: "CPU time of 16 participants ÷ a whole proof"},
			{Name: "model", About: "computed ÷ measured latency on two workers", Worse: neither},
		},
	},
	{
		Name: "late-join", About: "a second worker that joins a running proof of shape A",
		Package: processTests, Test: "TestMeasureLateJoin", Needs: []string{needLinux},
		Figures: []figure{
			{Name: "joined", About: "time with a late helper ÷ one worker", Cell: cellOf("late-join", "a second worker joins", "wall time")},
			{Name: "unjoined", About: "time of an open proof without a helper ÷ one worker", Cell: cellOf("late-join", "the proof stays open to helpers, but gets none", "wall time")},
		},
	},
	{
		Name: "servers", About: "modelled splits among workers with 16 cores",
		Package: serversTests, Test: "TestMeasureServers", Needs: []string{needLinux},
		Figures: slices.Concat(
			choiceFigures("A", "A"), choiceFigures("tall", "2^20 × 64, blow-up 4, Poseidon2"), choiceFigures("B", "B"),
			choiceFigures("keccak-poseidon2", "Keccak AIR, Poseidon2 trees"), choiceFigures("keccak", "Keccak AIR, Keccak trees"),
		),
	},
	{
		Name: "servers-heavy", About: "modelled splits of shape H among workers with 16 cores",
		Package: serversTests, Test: "TestMeasureServersHeavy", Needs: []string{needLinux}, Pairs: 1,
		Figures: serverFigures("servers-heavy", "H", "H, 2^17 rows, cached key"),
	},
	{
		Name: "servers-one-core", About: "the same model for the one-core workers of split-*",
		Package: serversTests, Test: "TestMeasureServersOneCore", Needs: []string{needLinux}, Pairs: 1,
		Figures: slices.Concat(oneCoreFigures("H"), oneCoreFigures("A"), oneCoreFigures("B")),
	},
	{
		Name: "servers-unjoined", About: "an open proof of shape A without helpers on 16 cores",
		Package: serversTests, Test: "TestMeasureServersUnjoined", Needs: []string{needLinux},
		Figures: []figure{{
			Name: "unjoined", About: "modelled latency ÷ a whole proof",
			Cell: cellOf("servers-unjoined", "a proof of A that stays open to helpers, but gets none", "**modelled** latency ÷ the local proof"),
		}},
	},
}

func sharingFigures(name, row string) []figure {
	return []figure{
		{Name: name + "-wall", About: "wall time ÷ one worker", Cell: cellOf("state-blocks", row, "wall time")},
		{Name: name + "-cpu", About: "CPU time ÷ one worker", Cell: cellOf("state-blocks", row, "CPU time")},
	}
}

func serverFigures(table, shape, row string) []figure {
	place := func(column string, part int) cell {
		return cell{Table: table, Row: row, Column: column, Part: part}
	}
	figures := []figure{
		{Name: shape + "-local", About: "modelled time of a local proof", Unit: seconds, Worse: neither, Cell: place("local proof, s", 0)},
		{Name: shape + "-on1-link", About: "latency of one worker ÷ a local proof, at 10 Gbit/s", Cell: place("1 worker", 2)},
	}
	for _, workers := range []int{2, 4, 16} {
		name, column := fmt.Sprintf("%s-on%d", shape, workers), fmt.Sprint(workers, " workers")
		about := "latency of " + column + " ÷ a local proof"
		figures = append(figures,
			figure{Name: name, About: about, Cell: place(column, 1)},
			figure{Name: name + "-link", About: about + ", at 10 Gbit/s", Cell: place(column, 2)})
	}
	return figures
}

func oneCoreFigures(shape string) (figures []figure) {
	for _, workers := range splitWorkers {
		column := fmt.Sprint(workers, " workers")
		figures = append(figures, figure{
			Name: fmt.Sprintf("%s-on%d-link", shape, workers), About: "latency of " + column + " ÷ a local proof, at 10 Gbit/s", Worse: neither,
			Cell: cellOf("servers-one-core", shape, column),
		})
	}
	return figures
}

func choiceFigures(shape, row string) []figure {
	return append(serverFigures("servers", shape, row), figure{Name: shape + "-choice", About: "latency of the scheduler's worst choice ÷ one worker"})
}

var faultMeasurements = []measurement{
	{
		Name: "slow-worker", About: "one of four workers that becomes ten times slower",
		Package: localTests, Test: "TestMeasureSlowWorker",
		Figures: []figure{{Name: "batch", About: "time of 200 jobs with a slow worker ÷ without"}},
	},
	{
		Name: "overload", About: "64 more clients than a cluster has places",
		Package: localTests, Test: "TestMeasureOverload",
		Figures: []figure{{Name: "longest", About: "longest time of an accepted job with these clients ÷ without"}},
	},
	{
		Name: "recovery", About: "the time from a fault, or from its end, to the next accepted job",
		Package: processTests, Test: "TestMeasureRecovery", Needs: []string{needLinux, needRoot},
		Figures: []figure{
			{Name: "kill-leader", About: "after a killed leader", Unit: seconds},
			{Name: "partition-leader", About: "after a partition of the leader", Unit: seconds},
			{Name: "power-loss", About: "after all nodes were killed", Unit: seconds},
			{Name: "disk-full", About: "after full disks were freed", Unit: seconds},
		},
	},
	{
		Name: "containment", About: "'incident contain' under load",
		Package: processTests, Test: "TestMeasureContainment", Needs: []string{needLinux, needRoot},
		Figures: []figure{
			{Name: "frozen", About: "time until the family is frozen", Unit: milliseconds},
			{Name: "over-command", About: "that time ÷ a command that lists one job"},
		},
	},
	{
		Name: "busy-card", About: "a worker whose GPU is set aside",
		Package: processTests, Test: "TestMeasureBusyGPU", Needs: []string{needLinux, needRoot, "cc"},
		Figures: []figure{{Name: "cpu", About: "CPU time ÷ a CPU worker"}},
	},
}

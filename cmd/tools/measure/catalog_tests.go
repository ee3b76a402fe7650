package main

const processTests = "./cluster/test/process"

func fullStateCell(column string) cell { return cellOf("full-state", "300,000", column) }

// testMeasurements lists the Go tests named TestMeasureXxx.
var testMeasurements = []measurement{
	{
		Name: "stress", About: "the runbook's stress test of consensus proofs",
		Package: "./cmd/simnet", Test: "TestMeasureStress", Pairs: minSamples, MaxPairs: minSamples,
		Figures: []figure{
			{Name: "prove-p95", About: "time to prove, p95", Unit: seconds, Limit: 5.5},
			{Name: "verify-p95", About: "time to verify, p95", Unit: milliseconds, Limit: 3.2},
		},
	},
	{
		Name: "gpu-hiding", About: "the host's part of a GPU's hiding proof, with a driver that runs nothing",
		Package: "./prover/gpu/internal/steps", Test: "TestMeasureHidingHost", Needs: []string{needLinux},
		Figures: []figure{{Name: "work", About: "the host's CPU time ÷ that of only deriving the masks and salts", Aim: 1.8}},
	},
	{
		Name: "full-state", About: "a leader with 200,000 finished and 100,000 waiting jobs beside a leader with 1,000 jobs",
		Package: processTests, Test: "TestMeasureFullState", Needs: []string{needLinux}, Pairs: minSamples, MaxPairs: minSamples,
		Figures: []figure{
			{Name: "status", About: "CPU time of 'status' ÷ the small state", Aim: 2, Cell: fullStateCell("`status`")},
			{Name: "scrape", About: "CPU time of a scrape ÷ the small state", Aim: 2, Cell: fullStateCell("a scrape of the metrics")},
			{Name: "submission", About: "CPU time of a submission ÷ the small state", Aim: 2, Cell: fullStateCell("a submission")},
			{Name: "idle", About: "CPU time of an idle second ÷ the small state", Cell: fullStateCell("an idle second")},
			{Name: "restart", About: "CPU time of a restart, until the voter leads with its whole queue", Unit: seconds, Cell: fullStateCell("a restart")},
		},
	},
	{
		Name: "capacity", About: "forecasts and a plan beside real clusters of two and three devices",
		Package: processTests, Test: "TestMeasureCapacity", Needs: []string{needLinux, needRoot}, Pairs: minSamples,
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
}

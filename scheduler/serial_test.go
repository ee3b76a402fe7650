package scheduler

import (
	"math"
	"slices"
	"testing"

	"rpp-node/scheduler/costmodel"
)

// jobB is a job of the benchmark shape B.
var jobB = Job{Cells: 110e6, AttachedBytes: 253e6, SplitProfile: costmodel.SplitProfile{Blocks: 4, Repeated: 0.17, Extension: 0.14, WireBytes: 29e6}}

func TestCutPredictsMeasuredServers(t *testing.T) {
	const wholeMS = 1318
	for workers, measuredMS := range map[int]float64{1: 1486, 2: 1016, 4: 676, 16: 432} {
		members := slices.Repeat([]costmodel.Member{{MaxBlocks: 4, Slowness: 1, Serial: jobB.SerialOn(16)}}, workers)
		cut, _ := jobB.SplitProfile.CutWithShardCount(costmodel.LogShardsMax, members)
		if got := cut.Time * wholeMS; math.Abs(got/measuredMS-1) > 0.12 {
			t.Errorf("%d workers: predicted %.0f ms, measured %.0f ms", workers, got, measuredMS)
		}
	}
}

func TestSplitMustRepaySerialWorkAndUpload(t *testing.T) {
	for _, c := range []struct {
		threads, workers int
		gigabits         float64
		traceBytes       uint64
		want             int
	}{
		{1, 2, 100, 60e6, 2},
		{32, 2, 100, 60e6, 1},
		{16, 4, 10, 60e6, 4},
		{16, 4, 1, 60e6, 1},
		{1, 2, 100, jobB.AttachedBytes, 2},
		{1, 2, 100, 4 * jobB.AttachedBytes, 1}, // The workers' cores limit the transfers, however fast the link is.
		{1, 4, 100, jobB.AttachedBytes, 4},
		{16, 16, 10, jobB.AttachedBytes, 8},
		{16, 16, 1, jobB.AttachedBytes, 1},
	} {
		config := DefaultConfig()
		config.SplitBandwidth = c.gigabits * 1e9 / 8
		config.RateDefault = 5.2e6
		job := jobB
		job.AttachedBytes = c.traceBytes
		f, _ := ForecastOn(config, job, Device{Threads: c.threads, MemoryBytes: 8 << 30}, 0 /* relayTime */, c.workers)
		if f.Devices != c.want {
			t.Errorf("%+v: %+v", c, f)
		}
	}
}

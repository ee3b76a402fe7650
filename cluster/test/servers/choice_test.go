//go:build linux

package servers

import (
	"math/bits"
	"time"

	"rpp-node/cluster/state/jobplan"
	"rpp-node/scheduler"
)

// choose returns how many of the idle servers the scheduler gives a job whose whole proof takes that long.
func choose(j *Job, whole time.Duration, workers int, bitsPerSecond float64) int {
	const rateKey = "registered"
	config := scheduler.DefaultConfig()
	config.SplitBandwidth = bitsPerSecond / 8
	job := scheduler.Job{
		RateKey: rateKey, Cells: j.Cost.Cells, MemoryBytes: uint64(j.Cost.PeakBytes), AttachedBytes: uint64(j.WitnessBytes),
		SplitProfile: jobplan.SchedulerSplitProfile(jobplan.SplitProfileOf(j.Split)), Hides: j.hides,
	}
	server := scheduler.Device{Threads: serverCores, MemoryBytes: 64 << 30, Rates: map[string]float64{rateKey: float64(job.Cells) / whole.Seconds()}}
	f, fits := scheduler.ForecastOn(config, job, server, j.relayTime(), workers)
	if !fits {
		j.t.Fatalf("%d servers do not take the job %+v", workers, job)
	}
	return f.Devices
}

// worstChoice returns the highest latency of the groups that the scheduler chooses, for several links and numbers of
// idle workers. It is relative to one worker, and both latencies include the transfers. Above 1, a split has cost time.
func worstChoice(j *Job, latencies map[int]Terms) (worst float64) {
	for _, link := range []float64{1e9, 10e9, 100e9} {
		latency := func(used int) time.Duration {
			measured := 1 << (bits.Len(uint(used)) - 1) // The members of this group have at least as many shards.
			return latencies[measured].Sum() + j.Transfers(used, serverCores, link)
		}
		for _, workers := range []int{2, 4, 16} {
			used := choose(j, latencies[1].Sum(), workers, link)
			relative := ratio(latency(used), latency(1))
			j.t.Logf("at %.0f Gbit/s, %d of %d workers take %.2f of the time of one worker", link/1e9, used, workers, relative)
			worst = max(worst, relative)
		}
	}
	return worst
}

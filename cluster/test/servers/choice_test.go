//go:build linux

package servers

import (
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/jobspec"
	"rpp-node/prover/testenv"
	"rpp-node/scheduler"
)

// choose returns how many of the idle servers the scheduler gives a job whose whole proof takes that long.
func choose(j *Job, whole time.Duration, workers int, bitsPerSecond float64) int {
	const rateKey = "registered"
	config := scheduler.DefaultConfig()
	config.SplitBandwidth = bitsPerSecond / 8
	job := scheduler.Job{
		RateKey: rateKey, Cells: j.Cost.Cells, MemoryBytes: uint64(j.Cost.PeakBytes), AttachedBytes: uint64(j.WitnessBytes),
		Shape: jobspec.SchedulerShape(jobspec.ShapeOf(j.Split)), Hides: j.hides,
	}
	server := scheduler.Device{Threads: serverCores, MemoryBytes: 64 << 30, Rates: map[string]float64{rateKey: float64(job.Cells) / whole.Seconds()}}
	f, fits := scheduler.ForecastOn(config, job, server, workers)
	if !fits {
		j.t.Fatalf("%d servers do not take the job %+v", workers, job)
	}
	return f.Devices
}

// TestServersChoice compares the scheduler's choices with one worker. For each number of idle workers, it prints how many
// are used, and their latency relative to one worker. Both latencies include the transfers.
func TestServersChoice(t *testing.T) {
	testenv.Gate(t, "compare-shards")
	for _, name := range slices.Sorted(maps.Keys(shapes)) {
		t.Run(name, func(t *testing.T) {
			j := shapes[name](t)
			latencies := measure(j, false)
			report(name, j, latencies)
			for _, link := range []float64{1e9, 10e9, 100e9} {
				checkChoices(name, j, latencies, link)
			}
		})
	}
}

func checkChoices(name string, j *Job, latencies map[int]Terms, link float64) {
	latency := func(used int) time.Duration {
		measured := 1 << (bits.Len(uint(used)) - 1) // The members of this group have at least as many shards.
		return latencies[measured].Sum() + j.Transfers(used, link)
	}
	line := fmt.Sprintf("servers choice=%s gbit=%.0f", name, link/1e9)
	for _, workers := range []int{2, 4, 16} {
		used := choose(j, latencies[1].Sum(), workers, link)
		line += fmt.Sprintf(" of%d=%d/%.2f", workers, used, ratio(latency(used), latency(1)))
		if latency(used) > latency(1) {
			j.t.Errorf("at %.0f Gbit/s, the scheduler uses %d of %d workers, which take %v instead of %v", link/1e9, used, workers, latency(used), latency(1))
		}
	}
	fmt.Println(line)
}

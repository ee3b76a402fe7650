package sim

import (
	"cmp"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/engine"
	"rpp-node/prover/system/soundness"
	"rpp-node/scheduler"
	"rpp-node/scheduler/costmodel"
	"rpp-node/scheduler/splitmodel"
)

// The true work and memory of a job, which the scheduler only predicts.

// linkRate is the bytes per second between two workers.
const linkRate = 125e6

// workFractions cuts the job into shards. A job without a shape is divided by its cosets.
func (s *spec) workFractions(logShards int) splitmodel.WorkFractions {
	h := splitmodel.WorkFractions{Blocks: s.blocks(), Shards: 1 << logShards, Repeated: 0.16, Extension: 0.84}
	if s.hasSplitProfile() {
		h.Repeated, h.Extension = float64(s.demand.SplitProfile.Repeated)/fsm.WholeTime, float64(s.demand.SplitProfile.Extension)/fsm.WholeTime
	}
	h.Blocks = min(h.Blocks, h.Shards)
	return h
}

func (s *spec) blocks() int {
	if s.circuit != nil {
		return int(cmp.Or(uint64(s.demand.SplitProfile.Blocks), uint64(s.circuit.blobs.Shards)))
	}
	profile, _ := soundness.ProfileByName(s.statement.Profile)
	return cmp.Or(int(s.demand.SplitProfile.Blocks), 1<<profile.LogBlowup)
}

// blocksOn is how many of the job's blocks a device can keep.
func (s *spec) blocksOn(d *slot) int {
	switch {
	case d.gpu && s.demand.MemoryBytes > uint64(d.memory):
		return 0
	case s.hasSplitProfile():
		return s.maxBlocks(uint64(d.memory))
	case engine.ParticipantBytes(int64(s.demand.MemoryBytes), s.demand.Cells) <= d.memory:
		return s.blocks()
	}
	return 0
}

// timeOn is how long the device needs for the whole proof at its present speed, without noise.
func (s *spec) timeOn(d *slot) time.Duration {
	return time.Duration(float64(s.demand.Cells) / d.rate * d.slow * float64(time.Second))
}

// transferTime is how long the worker of a device needs to receive some bytes and to pass them on.
func (d *slot) transferTime(bytes uint64) time.Duration {
	host := costmodel.Host{Threads: 1, RelayTime: d.relayTime}
	if !d.gpu {
		host.CellTime = 1e9 / d.rate
	}
	return time.Duration(float64(bytes) / host.RelayRate(linkRate) * float64(time.Second))
}

// serial is the work that a member of a group has beyond its part of the whole proof.
func (s *spec) serial() splitmodel.Serial {
	j := scheduler.Job{Cells: s.demand.Cells, SplitProfile: costmodel.SplitProfile{WireBytes: s.demand.SplitProfile.WireBytes}}
	return splitmodel.Serial(j.SerialOn(1))
}

func divideUp(a, b int) int { return (a + b - 1) / b }

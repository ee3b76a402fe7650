package device

import (
	"time"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
)

// A device's process can hand the steps of its proofs, such as commitments, to a GPU. The prover calls the GPU's Take at
// the start of a proof, and gets a shard.Accelerated, on which it runs the steps. The worker wants to know how busy the
// GPU is, so Serve puts a timedGPU in between. After each task, the process reports the measured time in a GPUWork.

// GPU is what a device's process needs from a GPU. The main program supplies the implementation, because a binary that
// links the GPU drivers needs glibc, and a cluster's clients must not depend on glibc.
type GPU interface {
	shard.Accelerator
	// Kind returns the GPU's name, such as cuda:0.
	Kind() string
	// Solve searches the nonces in [from, to) for a proof of work, as challenger.Puzzle.Solve does.
	Solve(p challenger.Puzzle, s *system.System, bits int, from, to uint32) (uint32, error)
	// Tally returns the number of tasks that the GPU has run since the last call, and the reason why the CPU had to
	// take over, or "" if it did not.
	Tally() (tasks int, failure string)
	// Wipe overwrites the witness data in the GPU's buffers, and keeps the buffers.
	Wipe()
	// Trim overwrites and frees all buffers.
	Trim()
}

// timedGPU wraps a GPU, and adds up the time that the prover spends in Terminal, Do and Start. A process runs one proof
// at a time, so one value can wrap both the GPU and its current proof.
//
// The prover detects optional abilities by type assertions, which the wrapper would defeat. It therefore declares Start,
// FillsPermutations and TakesEvenPlans itself.
type timedGPU struct {
	GPU
	shard.Accelerated // the current proof, from the last call of Take
	now               func() time.Time
	busy              time.Duration // since the last call of takeWorkReport
}

// Take starts a proof on the GPU. It returns g itself, so that the proof's steps pass through the timing methods.
func (g *timedGPU) Take(j *shard.Job, traces []matrix.Matrix) shard.Accelerated {
	g.Accelerated = g.GPU.Take(j, traces)
	return g
}

// Terminal returns the total of a table's lookup fractions, and adds the call's duration to the busy time.
func (g *timedGPU) Terminal(c *shard.Challenges, table int) (field.E, error) {
	defer g.addBusyTime(g.now())
	return g.Accelerated.Terminal(c, table)
}

// Do returns one shard's result for a step, and adds the call's duration to the busy time.
func (g *timedGPU) Do(s *shard.Step, shardIndex int) (shard.Result, error) {
	defer g.addBusyTime(g.now())
	return g.Accelerated.Do(s, shardIndex)
}

// Start begins a step without waiting for its results, which Do collects later. It does nothing unless the wrapped proof
// is a shard.Starter.
func (g *timedGPU) Start(s *shard.Step, shards []int, host device.Device) {
	if starter, ok := g.Accelerated.(shard.Starter); ok {
		defer g.addBusyTime(g.now())
		starter.Start(s, shards, host)
	}
}

// FillsPermutations reports whether the GPU can compute the trace columns of Poseidon2 permutations over f, so that the
// CPU need not write them (see shard.PermutingAccelerator).
func (g *timedGPU) FillsPermutations(f *field.Field) bool {
	return shard.FillsPermutations(g.GPU, f)
}

// TakesEvenPlans reports that the GPU supports shard.Plan.Even, which gives every shard an equal part of the quotient
// and of the openings. CPUs choose such a plan for a split proof, so the GPU can join a proof that has begun on CPUs.
func (g *timedGPU) TakesEvenPlans() bool { return true }

func (g *timedGPU) addBusyTime(began time.Time) { g.busy += max(g.now().Sub(began), 0) }

// takeWorkReport returns the GPU's work since the last report, labelled with a task's ID, and resets the counters.
func (g *timedGPU) takeWorkReport(taskID uint64) *GPUWork {
	tasks, failure := g.Tally()
	w := &GPUWork{ID: taskID, Tasks: uint32(tasks), Busy: g.busy, Failure: failure}
	g.busy = 0
	return w
}

package device

import (
	"time"

	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/usercircuit"
)

// A device's process can hand the steps of its proofs, such as commitments, to a GPU. The prover calls the GPU's Take at
// the start of a proof, and gets a shard.Accelerated, on which it runs the steps. The worker wants to know how busy the
// GPU is, so Serve puts a timedGPU in between. After each task, the process reports the measured time in a GPUWork.

// GPU is what a device's process needs from a GPU. The main program supplies the implementation, because a binary that
// links the GPU drivers needs glibc, and a cluster's clients must not depend on glibc.
type GPU interface {
	usercircuit.Accelerator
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

// timedGPU adds up the time that the prover waits for a GPU.
type timedGPU struct {
	GPU
	now  func() time.Time
	busy time.Duration // since the last call of takeWorkReport
}

// accelerator returns the GPU for a proof whose steps are timed.
func (g *timedGPU) accelerator() usercircuit.Accelerator {
	return usercircuit.Timed(g.GPU, func() func() {
		began := g.now()
		return func() { g.busy += max(g.now().Sub(began), 0) }
	})
}

// takeWorkReport returns the GPU's work since the last report, labelled with a task's ID, and resets the counters.
func (g *timedGPU) takeWorkReport(taskID uint64) *GPUWork {
	tasks, failure := g.Tally()
	w := &GPUWork{ID: taskID, Tasks: uint32(tasks), Busy: g.busy, Failure: failure}
	g.busy = 0
	return w
}

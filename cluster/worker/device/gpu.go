package device

import (
	"time"

	"rpp-node/prover/challenger"
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// GPU does the steps of a device's proofs. The program hands it in: whoever links the drivers needs glibc,
// and clients of a cluster must not.
type GPU interface {
	shard.Accelerator
	// Kind is its name, such as cuda:0.
	Kind() string
	Solve(p challenger.Puzzle, s *system.System, bits int, from, to uint32) (uint32, error)
	// Tally says what it has done after it was last asked: tasks, and why the processor had to take over.
	Tally() (tasks int, failure string)
	// Wipe overwrites what witnesses have left in its buffers, and keeps the buffers. Trim overwrites and frees them all.
	Wipe()
	Trim()
}

// timedGPU adds up how long a GPU's steps take.
type timedGPU struct {
	GPU
	shard.Accelerated // its one job
	now               func() time.Time
	busy              time.Duration
}

func (g *timedGPU) Take(j *shard.Job, traces []matrix.Matrix) shard.Accelerated {
	g.Accelerated = g.GPU.Take(j, traces)
	return g
}

func (g *timedGPU) Terminal(c *shard.Challenges, table int) (field.E, error) {
	defer g.addBusyTime(g.now())
	return g.Accelerated.Terminal(c, table)
}

func (g *timedGPU) Do(s *shard.Step, at int) (shard.Result, error) {
	defer g.addBusyTime(g.now())
	return g.Accelerated.Do(s, at)
}

// Start implements shard.Starter.
func (g *timedGPU) Start(s *shard.Step, shards []int, host device.Device) {
	if job, ok := g.Accelerated.(shard.Starter); ok {
		defer g.addBusyTime(g.now())
		job.Start(s, shards, host)
	}
}

// FillsPermutations implements shard.PermutingAccelerator.
func (g *timedGPU) FillsPermutations(f *field.Field) bool {
	return shard.FillsPermutations(g.GPU, f)
}

// TakesEvenPlans reports that a worker's GPU can join a proof that has begun on CPUs (see shard.Accelerator).
func (g *timedGPU) TakesEvenPlans() bool { return true }

func (g *timedGPU) addBusyTime(began time.Time) { g.busy += max(g.now().Sub(began), 0) }

// takeWorkReport ends the count of a task.
func (g *timedGPU) takeWorkReport(id uint64) *GPUWork {
	tasks, failure := g.Tally()
	w := &GPUWork{ID: id, Tasks: uint32(tasks), Busy: g.busy, Failure: failure}
	g.busy = 0
	return w
}

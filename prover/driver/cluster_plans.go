//width:any

package driver

// This file describes the ways of making a proof among which a cluster's scheduler chooses. The width directive says
// that it serves fields of any size, so prover/goldilocks needs no generated copy of it.

const (
	// PlannedWorkers is the most threads with which a device proves a user's circuit.
	PlannedWorkers = 32
	// BuiltInWorkers is the most threads for which a built-in circuit is planned. A device uses all its threads.
	BuiltInWorkers = 512
)

// ClusterPlan is one way in which a device of a cluster makes a job's proof, or takes part in a split proof.
// Workload.Plans lists the plans of a job, and the scheduler's grant, which assigns the job to a device, may name one
// of them.
type ClusterPlan struct {
	Key KeyKind // the kind of proving key: ordinary, compact or divided
	// Mode has no shards and no blocks, because the scheduler chooses those.
	Mode Mode
	// Implied says that a device may also choose this plan by itself, if its grant names no plan. Workers of release
	// 0.7.0 have only such plans.
	Implied bool
	// HostBytes is the main memory of a device with 1, 2, … threads. The last entry is also for more threads. For a split in
	// normal mode, which stores the extended rows instead of recomputing them as frugal mode does, it excludes the blocks
	// of those rows.
	HostBytes []int64
	GPUBytes  int64
	// A participant of a split in normal mode needs BlockBytes for each block of extended rows that it holds. That
	// includes a reserve for an overload, in which it serves more blocks than it can hold (see split.Overload). A
	// participant that holds all blocks cannot be overloaded, and needs only AllBlocksBytes for them.
	BlockBytes, AllBlocksBytes int64
	// Slowdown is the plan's time, divided by the time in normal mode.
	Slowdown float64
	// KeyCells is the work of making the key, in trace cells (see Cells). It omits what the job's Split model already
	// counts (see RepeatedKeyCost). If SharesKey is set, the participants of a split divide that work. KeyCells is 0
	// for a built-in circuit.
	KeyCells  uint64
	SharesKey bool
	// Even says that a frugal coordinator divides the quotient and the openings equally among all shards (see
	// shard.Plan.Even).
	Even bool
}

// BytesWith returns HostBytes for a number of threads.
func (p *ClusterPlan) BytesWith(threads int) int64 {
	return p.HostBytes[min(max(threads, 1), len(p.HostBytes))-1]
}

// LeastBytes returns the least memory in which one CPU with that many threads makes the whole proof. The first plan
// must be a plan for a whole proof on a CPU, as it is in the result of Workload.Plans.
func LeastBytes(plans []ClusterPlan, threads int) int64 {
	least := plans[0].BytesWith(threads)
	for i := range plans {
		if p := &plans[i]; !p.Mode.Split && !p.Mode.GPU {
			least = min(least, p.BytesWith(threads))
		}
	}
	return least
}

//width:any

package driver

const (
	// PlannedWorkers is the most threads with which a device proves a user's circuit.
	PlannedWorkers = 32
	// BuiltInWorkers is the most threads for which a built-in circuit is planned. A device uses all its threads.
	BuiltInWorkers = 512
)

// ClusterPlan is one way in which a device of a cluster makes a job's proof, or its part of a split proof.
type ClusterPlan struct {
	Key KeyKind
	// Mode has no shards and no blocks, because the scheduler chooses those.
	Mode Mode
	// Implied says that a device also uses this plan if its grant names none. Workers of 0.7.0 have only such plans.
	Implied bool
	// HostBytes is the main memory of a device with 1, 2, … threads. The last entry is also for more threads. For a split in
	// normal mode, it excludes the blocks.
	HostBytes []int64
	GPUBytes  int64
	// A member of a split in normal mode needs BlockBytes for each block, which leaves room for an overload. A member with
	// all blocks cannot be overloaded, and needs only AllBlocksBytes for them.
	BlockBytes, AllBlocksBytes int64
	// Slowdown is the plan's time, divided by the time in normal mode.
	Slowdown float64
	// KeyCells is the work on the key that the job's Split leaves out. If SharesKey is set, the members of a split divide it.
	KeyCells  uint64
	SharesKey bool
	// Even says that a frugal coordinator leaves the quotient and the openings with all shards.
	Even bool
}

// BytesWith returns HostBytes for a number of threads.
func (p *ClusterPlan) BytesWith(threads int) int64 {
	return p.HostBytes[min(max(threads, 1), len(p.HostBytes))-1]
}

// LeastBytes is the least memory in which one CPU with so many threads makes the whole proof. The list begins with such a plan.
func LeastBytes(plans []ClusterPlan, threads int) int64 {
	least := plans[0].BytesWith(threads)
	for i := range plans {
		if p := &plans[i]; !p.Mode.Split && !p.Mode.GPU {
			least = min(least, p.BytesWith(threads))
		}
	}
	return least
}

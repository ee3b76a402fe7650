//width:any

package engine

// A job can be proved in several ways, which trade memory against time. For example, normal mode stores the extended
// rows (the rows of the LDE), while frugal mode recomputes them, and so fits a smaller device. A cluster's scheduler
// must choose without knowing the prover, so Workload.Plans gives it a list of these ways with their predicted costs.
// The grant, the message that assigns the job to a device, then names one of them.
//
// The width directive says that this file serves fields of any size, so prover/goldilocks needs no generated copy.

const (
	// PlannedWorkers is the most threads with which a device proves a user's circuit.
	PlannedWorkers = 32
	// BuiltInWorkers is the most threads for which a built-in circuit is planned. A device uses all its threads.
	BuiltInWorkers = 512
)

// ClusterPlan is one way in which a device makes a whole proof, or takes part in a split proof, which several devices
// share.
type ClusterPlan struct {
	// Key says how much the proving key stores of the preprocessed columns. A smaller kind of key is slower.
	Key KeyKind
	// Mode leaves LogShards and Blocks at 0, because the scheduler decides how a split proof is divided.
	Mode Mode
	// HostBytes[i] is the main memory that a device with i+1 threads needs. The last entry also applies to more threads.
	HostBytes []int64
	GPUBytes  int64
	// A participant of a split in normal mode stores some blocks (ranges) of the extended rows. Its share is not known
	// yet, so HostBytes leaves them out, and the scheduler adds:
	//
	//	n*BlockBytes    for n of the blocks
	//	AllBlocksBytes  for all blocks
	//
	// BlockBytes includes a reserve for serving more blocks than fit, such as those of a lost device (split.Overload).
	// A participant that holds all blocks needs no such reserve, but a GPU keeps it anyway.
	BlockBytes, AllBlocksBytes int64
	// Slowdown is the plan's time, divided by the time in normal mode.
	Slowdown float64
	// KeyCells is the work of making the key, in trace cells (see Cells). It omits the work that the cost model of a
	// split already counts (see RepeatedKeyCost), and is 0 for a built-in circuit.
	KeyCells uint64
	// SharesKey says that the participants of a split divide the work of making the key.
	SharesKey bool
	// Even is for a split in frugal mode. It says that the coordinator, the participant that leads the proof, gives every
	// shard (range of rows) an equal part of the quotient and the openings (see shard.Plan.Even).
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

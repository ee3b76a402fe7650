package costmodel

import "slices"

// A job does not need one fixed amount of memory: the prover can store less and recompute more. The scheduler therefore
// gets a list of the ways to prove each job, called plans, with the memory and the speed of each. For example, a job
// might need 8 GiB in normal mode, or 3 GiB and twice the time in frugal mode, which recomputes rows instead of storing
// them. A device with 4 GiB can then still take the job, with a grant that names the second plan.
//
// Some plans are for a group of devices that share one proof: a coordinator and its helpers. They divide the proof's
// extended rows into blocks, which a device keeps in memory, and into shards, which are the units of work.

// DevicePlan is one way in which a device makes a job's proof, or its part of a group's proof. The scheduler compares
// the costs of plans, but does not interpret the kind of proving key and the mode in their names.
type DevicePlan struct {
	Name PlanName
	Use  Use
	// HostBytes[i] is the main memory that a device with i+1 threads needs. The last entry also applies to more
	// threads. For AsMember, it excludes the blocks.
	HostBytes []uint64
	// GPUBytes is the GPU memory that the plan needs. It is set only for OnGPU.
	GPUBytes uint64
	// These are set for AsMember. Each block needs BlockBytes, which includes headroom in case the device inherits
	// blocks from lost devices. A device that has all blocks can inherit none, so it needs only AllBlocksBytes for them.
	BlockBytes, AllBlocksBytes uint64
	// TakesWitness says that HostBytes assumes that the device frees the witness while it copies it.
	TakesWitness bool
	// Slowdown is the time of a whole proof, divided by its time in normal mode. Zero means 1.
	Slowdown float64
	// KeyCells is the work of making the proving key, which a device saves if it already has the key. It is included in
	// the job's cells (its work, in table elements), and the fractions in the job's SplitProfile refer to the rest. It
	// is 0 for a built-in circuit.
	KeyCells uint64
	// SharesKey says that the participants of a group divide the making of the key among them.
	SharesKey bool
	// Even is for AsFrugalCoordinator. It says that all shards get a share of the work on the quotient and the openings,
	// as in other groups of CPUs. Otherwise that work falls to the first shards (scheduler.Division).
	Even bool
}

// PlanName identifies a plan in a grant. The zero value names no plan, and leaves the choice to the device.
type PlanName struct {
	// Key has exactly one bit set, for the kind of key. Mode has a bit for each way in which the plan differs from
	// normal mode.
	Key, Mode uint32
}

// KnownPlans has the bits of all keys and modes that a worker supports.
type KnownPlans struct{ Keys, Modes uint32 }

// AllPlans describes an imaginary worker that runs the scheduler's own release, and so supports every plan.
var AllPlans = KnownPlans{Keys: ^uint32(0), Modes: ^uint32(0)}

// Includes reports whether the worker can follow the plan. That always holds for the zero name.
func (k KnownPlans) Includes(n PlanName) bool { return n.Key&^k.Keys == 0 && n.Mode&^k.Modes == 0 }

// Use is the role of a device for which a plan is meant.
type Use uint8

const (
	// OnCPU and OnGPU make the whole proof.
	OnCPU Use = iota
	OnGPU
	// AsMember is for a coordinator or a helper that holds the rows of its blocks.
	AsMember
	// AsFrugalCoordinator begins a proof alone, in frugal mode, because it lacks the memory for all blocks. Helpers may
	// join later. The coordinator can own any number of shards, and so never depends on its helpers.
	AsFrugalCoordinator
)

// Plans lists the plans of a job. Among the plans with the same Use, an earlier plan is preferred, and the first has the
// circuit's default key, which every worker supports. Many jobs share one list, so it must not be modified.
type Plans []DevicePlan

// Fastest returns only the first plans for a whole proof on a CPU and on a GPU.
func (list Plans) Fastest() (fastest Plans) {
	for _, use := range []Use{OnCPU, OnGPU} {
		if p := list.First(use); p != nil {
			fastest = append(fastest, *p)
		}
	}
	return fastest
}

// First returns the preferred plan for a use, or nil if no plan has that use.
func (list Plans) First(use Use) *DevicePlan {
	for i := range list {
		if list[i].Use == use {
			return &list[i]
		}
	}
	return nil
}

// HostBytesWithThreads returns the entry of HostBytes for a number of threads. For 0, which means that the number is
// unknown, it returns the largest entry.
func (p *DevicePlan) HostBytesWithThreads(threads int) uint64 {
	if threads < 1 {
		return slices.Max(p.HostBytes)
	}
	return p.HostBytes[min(threads, len(p.HostBytes))-1]
}

// RecordedPlans converts the memory and the split profile that the Raft log records for a job into two plans, for OnCPU
// and AsMember. A leader has only this record until it has computed the job's own plans. memoryBytes suffices for any
// number of threads, with the key and the mode that a device chooses by itself.
func RecordedPlans(memoryBytes uint64, h SplitProfile) Plans {
	member := DevicePlan{Use: AsMember, TakesWitness: true, BlockBytes: h.BlockBytes, AllBlocksBytes: uint64(h.Blocks) * h.BlockBytes}
	member.HostBytes = []uint64{h.BaseBytes}
	for threads := 2; threads <= ThreadsMax && h.ThreadBytes > 0; threads++ {
		member.HostBytes = append(member.HostBytes, h.Bytes(0, threads))
	}
	return Plans{{Use: OnCPU, TakesWitness: true, HostBytes: []uint64{memoryBytes}}, member}
}

// MemberSplitProfile returns the profile with the memory of this plan, which must be for a group. The result's BaseBytes covers
// the given number of threads, so its ThreadBytes is zero.
func (p *DevicePlan) MemberSplitProfile(profile SplitProfile, threads int) SplitProfile {
	profile.BaseBytes, profile.BlockBytes, profile.ThreadBytes = p.HostBytesWithThreads(max(threads, 1)), p.BlockBytes, 0
	return profile
}

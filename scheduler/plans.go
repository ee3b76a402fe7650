package scheduler

import "slices"

// A job can be proved in several ways, which trade memory for time: with different kinds of proving key, in different
// modes, on a CPU or a GPU, alone or in a group. Each way is a DevicePlan. This file defines a job's list of plans.
// plans_whole.go, plans_gpu.go and plans_group.go choose from that list for a particular device.
//
// In a group, the proof's extended rows are divided into blocks, which a device keeps in memory, and into shards, which
// are the units of work. Frugal mode recomputes rows instead of storing them.

// DevicePlan is one way in which a device makes a job's proof, or its part of a split proof. The prover's planner lists a job's
// plans, and the scheduler chooses among them without knowing what their keys and modes mean.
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
	// KeyCells is the part of Job.Cells (the job's work, in table elements) that a device saves if it already has the
	// key. The fractions in the job's SplitProfile refer to the remaining work. If SharesKey is set, the participants of
	// a group divide the making of the key among them. KeyCells is 0 for a built-in circuit.
	KeyCells  uint64
	SharesKey bool
	// Even is for AsFrugalCoordinator. It says that the work on the quotient and the openings is spread over all
	// shards, as in other groups of CPUs. Otherwise the first shards have that work (Division.Accelerated).
	Even bool
}

// PlanName identifies a plan in a grant. The zero value names no plan, and leaves the choice to the device.
type PlanName struct {
	// Key has exactly one bit set, for the kind of key. Mode has a bit for each way in which the plan differs from
	// normal mode.
	Key, Mode uint32
	// Implied says that a worker which ignores the name uses the same plan.
	Implied bool
}

// KnownPlans has the bits of all keys and modes that a worker supports. It is zero for a release that announces none.
type KnownPlans struct{ Keys, Modes uint32 }

// AllPlans describes an imaginary worker that runs the scheduler's own release, and so supports every plan.
var AllPlans = KnownPlans{Keys: ^uint32(0), Modes: ^uint32(0)}

func (k KnownPlans) includes(n PlanName) bool {
	known := n.Key&^k.Keys == 0 && n.Mode&^k.Modes == 0
	return n.Implied || known
}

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

// Plans lists the plans of a job. Among the plans with the same Use, an earlier plan is preferred. Many jobs share one
// list, so it must not be modified.
type Plans []DevicePlan

// PlansKnown is the event that supplies the plans of jobs that were accepted with Job.PlansPending.
type PlansKnown struct {
	Jobs  []JobID
	Plans Plans
}

func (PlansKnown) event() {}

// Fastest returns only the first plans for a whole proof on a CPU and on a GPU.
func (list Plans) Fastest() (fastest Plans) {
	for _, use := range []Use{OnCPU, OnGPU} {
		if p := list.first(use); p != nil {
			fastest = append(fastest, *p)
		}
	}
	return fastest
}

// first returns the preferred plan for a use, or nil if no plan has that use.
func (list Plans) first(use Use) *DevicePlan {
	for i := range list {
		if list[i].Use == use {
			return &list[i]
		}
	}
	return nil
}

// hostBytesWithThreads returns the entry of HostBytes for a number of threads. For 0, which means that the number is
// unknown, it returns the largest entry.
func (p *DevicePlan) hostBytesWithThreads(threads int) uint64 {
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
	for threads := 2; threads <= threadsMax && h.ThreadBytes > 0; threads++ {
		member.HostBytes = append(member.HostBytes, h.Bytes(0, threads))
	}
	return Plans{{Use: OnCPU, TakesWitness: true, HostBytes: []uint64{memoryBytes}}, member}
}

// normalize discards an invalid SplitProfile, and sets effectivePlans to the job's plans plus the recorded plans that
// are needed as a fallback. Afterwards, every worker supports a plan for OnCPU and a plan for AsMember.
func (j *Job) normalize() {
	j.SplitProfile = j.SplitProfile.validOrZero()
	j.effectivePlans = j.Plans
	for _, recorded := range RecordedPlans(j.MemoryBytes, j.SplitProfile) {
		knownToAll := func(p DevicePlan) bool { return p.Use == recorded.Use && KnownPlans{}.includes(p.Name) }
		if !slices.ContainsFunc(j.effectivePlans, knownToAll) {
			j.effectivePlans = append(slices.Clip(j.effectivePlans), recorded)
		}
	}
}

// handlePlansKnown replaces the recorded plans of jobs with their own plans. A queued job is queued anew, because its
// memory determines its flow, the sub-queue in which it waits (queue.go).
func (s *Scheduler) handlePlansKnown(e PlansKnown) {
	for _, id := range e.Jobs {
		j := s.jobs[id]
		if j == nil || !j.PlansPending {
			continue
		}
		queued := j.queued
		if queued {
			s.dequeue(j)
		}
		j.Plans, j.PlansPending = e.Plans, false
		j.normalize()
		if queued {
			s.enqueue(j, j.decision)
		}
	}
}

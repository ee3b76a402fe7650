package scheduler

import "slices"

// DevicePlan is one way in which a device makes a job's proof, or its part of a split proof. The prover's planner lists a job's
// plans, and the scheduler chooses among them without knowing what their keys and modes mean.
type DevicePlan struct {
	Name PlanName
	Use  Use
	// HostBytes is the main memory of a device with 1, 2, … threads. The last entry is also for more threads. For AsMember,
	// it excludes the blocks.
	HostBytes []uint64
	// GPUBytes is set for OnGPU.
	GPUBytes uint64
	// For AsMember: each block needs BlockBytes. All blocks together need only AllBlocksBytes, because a device with all
	// blocks cannot be overloaded.
	BlockBytes, AllBlocksBytes uint64
	// TakesWitness says that HostBytes is for a device that frees the witness while it copies it.
	TakesWitness bool
	// Slowdown is the time of a whole proof, divided by its time in normal mode. Zero means 1.
	Slowdown float64
	// KeyCells is the part of Job.Cells that a device saves if it has the key. The fractions of the job's Shape are those of
	// the remaining work. If SharesKey is set, the members of a group divide that work.
	KeyCells  uint64
	SharesKey bool
	// Even, for AsFrugalCoordinator, says that the quotient and the openings lie with all shards, as in other groups of CPUs.
	Even bool
}

// PlanName is how a grant names a plan. The zero value names none, and leaves the choice to the device.
type PlanName struct {
	// Key has one bit, for the kind of key. Mode has a bit for each way in which the plan differs from normal mode.
	Key, Mode uint32
	// Implied says that a worker which ignores the name uses the same plan.
	Implied bool
}

// KnownPlans has the bits of all keys and modes that a worker knows. It is zero for an older release.
type KnownPlans struct{ Keys, Modes uint32 }

// AllPlans is for an imaginary worker, which has the scheduler's own release.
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
	// AsFrugalCoordinator begins an open proof alone although it lacks the memory for all blocks. It can own any number of
	// shards, and so never depends on its helpers.
	AsFrugalCoordinator
)

// Plans is the list of a job. Among the plans with one Use, an earlier plan is preferred. Many jobs share one list, so
// nobody may change it.
type Plans []DevicePlan

// PlansKnown supplies the plans of jobs that were accepted with PlansPending.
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

// first returns nil if no plan has that use.
func (list Plans) first(use Use) *DevicePlan {
	for i := range list {
		if list[i].Use == use {
			return &list[i]
		}
	}
	return nil
}

// hostBytesWithThreads returns HostBytes for a number of threads. If that number is unknown, the result does for any number.
func (p *DevicePlan) hostBytesWithThreads(threads int) uint64 {
	if threads < 1 {
		return slices.Max(p.HostBytes)
	}
	return p.HostBytes[min(threads, len(p.HostBytes))-1]
}

// RecordedPlans converts what the log records of a job into plans. The record is all that a leader knows until it has the
// job's own plans. Its memory does for any number of threads, with the key and the mode that a device chooses by itself.
func RecordedPlans(memoryBytes uint64, h SplitProfile) Plans {
	member := DevicePlan{Use: AsMember, TakesWitness: true, BlockBytes: h.BlockBytes, AllBlocksBytes: uint64(h.Blocks) * h.BlockBytes}
	member.HostBytes = []uint64{h.BaseBytes}
	for threads := 2; threads <= threadsMax && h.ThreadBytes > 0; threads++ {
		member.HostBytes = append(member.HostBytes, h.Bytes(0, threads))
	}
	return Plans{{Use: OnCPU, TakesWitness: true, HostBytes: []uint64{memoryBytes}}, member}
}

// normalize bounds a job's shape, and takes the plans that its list lacks from its record. Afterwards, every worker knows a
// plan for OnCPU and a plan for AsMember.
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

// handlePlansKnown replaces the recorded plans of jobs. A queued job moves to the flow of jobs with its new memory.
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

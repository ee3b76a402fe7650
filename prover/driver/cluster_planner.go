package driver

import (
	"slices"

	"rpp-node/prover/stark"
)

// Workload describes the memory needs of a cluster's job. Its method Plans derives every way in which a device can run
// the job. A plan (ClusterPlan) is a kind of proving key, a mode, and the memory that they need. The main modes are:
//
//	normal   one device holds the whole low-degree extension (LDE)
//	frugal   it holds one block of the LDE's rows at a time, and recomputes the others
//	split    several devices, called members here, share the rows
//
// A plan or key is implied if a device may choose it by itself when the scheduler names none. In this file, workers is
// a device's number of threads, and a worker node is a machine of the cluster.
type Workload struct {
	// Dimensions returns the dimensions from which a device with that many threads and that kind of key chooses its
	// mode.
	Dimensions func(workers int, key KeyKind) Dimensions
	// ImpliedBytes, if set, returns the memory that a worker node of release 0.7.0 predicts in addition to Dimensions.
	// The implied plans, which such a node chooses by itself (see ClusterPlan.Implied), include that memory.
	ImpliedBytes func(workers int) int64
	// LoadBytes, if set, returns the memory of a device while it makes the key.
	LoadBytes func(workers int, key KeyKind) int64
	// SpareBytes, if set, is the further memory that a proof in normal mode uses if the device has it.
	SpareBytes func(stark.Footprint) int64
	// GPUBytes is the GPU memory that the job needs. It is 0 if that is not known, or if no GPU supports the job.
	GPUBytes int64
	// Splits says that Plans includes the plans for the members of a split.
	Splits bool
	// MemberBytes is the memory that a member needs beyond the prediction of Dimensions.
	MemberBytes int64
}

// Plans lists the plans of the job. The leader, the capacity planner and 'circuits inspect' all use this list.
//
// The plans for a whole proof on a CPU are first. They are in the order of Dimensions.Plans, by which a device chooses
// its mode, so a device that is given the key of the first plan that fits also chooses that plan's mode. Among the
// plans for a GPU or for a split, the implied key is first.
func (w Workload) Plans() []ClusterPlan {
	base := w.Dimensions(1, KeyOrdinary)
	keys := base.clusterKeys()
	var plans []ClusterPlan
	for _, m := range CPUModes() {
		for _, key := range keys {
			for _, p := range w.cpuPlans(base.clusterPlan(m, key.Kind()), key) {
				if p.Implied || savesMemory(&p, plans) {
					plans = append(plans, p)
				}
			}
		}
	}
	for _, key := range keys {
		// A GPU and a member of a split need a key that can supply every row of the LDE.
		if !key.Kind().Traits().ReadsAllRows {
			continue
		}
		if w.GPUBytes > 0 {
			// If there are two plans, take the one with spare memory.
			p := w.wholePlans(base.clusterPlan(Mode{GPU: true}, key.Kind()), key)[0]
			p.GPUBytes = w.GPUBytes
			plans = append(plans, p)
		}
		if w.Splits {
			plans = append(plans, w.splitPlans(base, key.Kind())...)
		}
	}
	return plans
}

// cpuPlans returns the result of wholePlans. If p is implied and includes memory that only older worker nodes need, it
// appends the same plans without that memory, which are not implied.
func (w Workload) cpuPlans(p ClusterPlan, key KeyPlan) []ClusterPlan {
	plans := w.wholePlans(p, key)
	if p.Implied && w.ImpliedBytes != nil && w.ImpliedBytes(PlannedWorkers) > 0 {
		p.Implied = false
		plans = append(plans, w.wholePlans(p, key)...)
	}
	return plans
}

// dimensionsOf returns the dimensions from which the memory of a plan is predicted.
func (w Workload) dimensionsOf(p *ClusterPlan, workers int) Dimensions {
	dims := w.Dimensions(workers, p.Key)
	if p.Implied && w.ImpliedBytes != nil {
		dims.OtherBytes += w.ImpliedBytes(workers)
	}
	return dims
}

// savesMemory reports whether a plan needs less memory than all earlier plans, for at least one number of threads.
func savesMemory(p *ClusterPlan, earlier []ClusterPlan) bool {
	for i, bytes := range p.HostBytes {
		if !slices.ContainsFunc(earlier, func(e ClusterPlan) bool { return e.HostBytes[i] <= bytes }) {
			return true
		}
	}
	return false
}

// clusterKeys lists the keys that a device may make, beginning with the implied key. An ordinary key, which stores the
// whole LDE of the preprocessed columns, is listed only if it is the implied key (see DefaultClusterKey).
func (s Dimensions) clusterKeys() []KeyPlan {
	implied := PlanKey(s.Sys, s.impliedKey())
	if s.BuiltIn { // The key comes from the cluster.
		return []KeyPlan{implied}
	}
	s.Keys = AnyKey
	others := slices.DeleteFunc(s.keyPlans(), func(k KeyPlan) bool { return k.Kind() == KeyOrdinary || k.Kind() == implied.Kind() })
	return append([]KeyPlan{implied}, others...)
}

// impliedKey returns the kind of key that a device makes if the scheduler names no kind.
func (s Dimensions) impliedKey() KeyKind {
	if s.BuiltIn {
		return KeyOrdinary
	}
	return DefaultClusterKey(s.Sys)
}

// workersMax returns the largest number of threads for which memory is predicted.
func (s Dimensions) workersMax() int {
	if s.BuiltIn {
		return BuiltInWorkers
	}
	return PlannedWorkers
}

// clusterPlan returns a plan whose memory fields are not yet set.
func (s Dimensions) clusterPlan(m Mode, key KeyKind) ClusterPlan {
	p := ClusterPlan{Key: key, Mode: m, Slowdown: m.Slowdown(), SharesKey: key.Traits().Shared}
	p.Implied = key == s.impliedKey() && m.Implied(s.BuiltIn)
	if !s.BuiltIn {
		p.KeyCells = uint64(RepeatedKeyCost(s.Sys) / CellCost)
	}
	return p
}

// wholePlans fills in the memory of a plan for a proof that is not split. If the proof can use spare memory, a second
// plan that includes that memory comes first. Sizes are rounded up to whole mebibytes, because a device rounds likewise
// when it compares them with its limit.
func (w Workload) wholePlans(p ClusterPlan, key KeyPlan) []ClusterPlan {
	workers := w.Dimensions(1, p.Key).workersMax()
	withExtraMemory := p
	p.HostBytes, withExtraMemory.HostBytes = make([]int64, workers), make([]int64, workers)
	for i := range workers {
		f := w.dimensionsOf(&p, i+1).plan(p.Mode, key).Footprint
		var load, spare int64
		if w.LoadBytes != nil {
			load = w.LoadBytes(i+1, p.Key)
		}
		if w.SpareBytes != nil && !p.Mode.HoldsPartialLDE() {
			spare = w.SpareBytes(f)
		}
		p.HostBytes[i] = Mebibytes(max(f.Peak, load)) << 20
		withExtraMemory.HostBytes[i] = Mebibytes(max(f.Peak+spare, load)) << 20
	}
	if slices.Equal(withExtraMemory.HostBytes, p.HostBytes) {
		return []ClusterPlan{p}
	}
	return []ClusterPlan{withExtraMemory, p}
}

// splitPlans returns the plans for a member in normal mode, and for a coordinator that begins alone in frugal mode, in
// which it holds one block of rows at a time. An implied member plan has the memory that older worker nodes predict,
// so it may be followed by a leaner plan for newer nodes.
func (w Workload) splitPlans(base Dimensions, key KeyKind) []ClusterPlan {
	member := base.clusterPlan(Mode{Split: true}, key)
	plans := []ClusterPlan{w.memberPlan(base, member)}
	// A device builds its key again when it changes between an implied plan and another plan. With preprocessed
	// columns, that would cost more than the leaner plan saves.
	if member.Implied && !base.Sys.HasPreprocessed() {
		member.Implied = false
		leaner := w.memberPlan(base, member)
		if savesMemory(&leaner, plans) {
			plans = append(plans, leaner)
		}
	}
	frugal := base.clusterPlan(Mode{Split: true, Frugal: true}, key)
	// A quotient with more chunks than the blow-up can be divided only in equal parts among all shards.
	frugal.Even = ExceedsBlowup(base.Sys)
	for workers := 1; workers <= base.workersMax(); workers++ {
		memory := w.memberMemory(&plans[0], workers)
		memory.Frugal = true
		frugal.HostBytes = append(frugal.HostBytes, memory.Bytes(1))
	}
	return append(plans, frugal)
}

// memberPlan fills in the memory of a plan for a member in normal mode.
func (w Workload) memberPlan(base Dimensions, p ClusterPlan) ClusterPlan {
	for workers := 1; workers <= base.workersMax(); workers++ {
		memory := w.memberMemory(&p, workers)
		p.HostBytes = append(p.HostBytes, memory.Bytes(0))
		// The memory of a block does not depend on the threads.
		p.BlockBytes, p.AllBlocksBytes = memory.Bytes(1)-memory.Bytes(0), memory.Bytes(memory.Blocks)-memory.Bytes(0)
	}
	return p
}

// memberMemory predicts the memory of a member that follows a plan with that many threads. The result's Bytes(n) is
// the total for n blocks.
func (w Workload) memberMemory(p *ClusterPlan, workers int) ParticipantMemory {
	// Assume the largest number of shards, for which the Merkle trees need the most memory.
	memory := w.dimensionsOf(p, workers).ParticipantMemory(MaxLogShards)
	memory.Other += w.MemberBytes
	if p.Implied {
		return memory.WithoutOverlap()
	}
	return memory
}

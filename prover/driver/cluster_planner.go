package driver

import (
	"slices"

	"rpp-node/prover/stark"
)

// Workload describes a job of a cluster to the planner.
type Workload struct {
	// Dimensions returns the shape from which a device with so many threads and such a key chooses its mode.
	Dimensions func(workers int, key KeyKind) Dimensions
	// ImpliedBytes, if set, is what a worker of 0.7.0 predicts beyond Shape. The implied plans include it.
	ImpliedBytes func(workers int) int64
	// LoadBytes, if set, is the memory of such a device while it makes the key.
	LoadBytes func(workers int, key KeyKind) int64
	// SpareBytes, if set, is the further memory that a proof in normal mode uses if the device has it.
	SpareBytes func(stark.Footprint) int64
	// GPUBytes is what the job takes of a GPU. It is 0 if that is not known, or if no GPU supports the job.
	GPUBytes int64
	// Splits says that the list has the plans for the members of a split.
	Splits bool
	// MemberBytes is what a member needs beyond the prediction for its Shape.
	MemberBytes int64
}

// Plans lists the plans of the job. The leader, the capacity planner and 'circuits inspect' all use this list.
//
// The plans for a whole proof on a CPU are first, in the order of Dimensions.Plans. A device that has the key of the first such
// plan that fits therefore chooses that plan's mode. Among the plans for a GPU or for a split, the implied key is first.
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
		if !key.Kind().Traits().ReadsAllRows {
			continue
		}
		if w.GPUBytes > 0 {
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

// cpuPlans is wholePlans. If an implied plan has memory that only older workers need, the same plans follow without it.
func (w Workload) cpuPlans(p ClusterPlan, key KeyPlan) []ClusterPlan {
	plans := w.wholePlans(p, key)
	if p.Implied && w.ImpliedBytes != nil && w.ImpliedBytes(PlannedWorkers) > 0 {
		p.Implied = false
		plans = append(plans, w.wholePlans(p, key)...)
	}
	return plans
}

// dimensionsOf returns the shape from which the memory of a plan is predicted.
func (w Workload) dimensionsOf(p *ClusterPlan, workers int) Dimensions {
	dims := w.Dimensions(workers, p.Key)
	if p.Implied && w.ImpliedBytes != nil {
		dims.OtherBytes += w.ImpliedBytes(workers)
	}
	return dims
}

// savesMemory reports whether a plan needs less memory than all earlier plans, with some number of threads.
func savesMemory(p *ClusterPlan, earlier []ClusterPlan) bool {
	for i, bytes := range p.HostBytes {
		if !slices.ContainsFunc(earlier, func(e ClusterPlan) bool { return e.HostBytes[i] <= bytes }) {
			return true
		}
	}
	return false
}

// clusterKeys lists the keys that a device may make, beginning with the implied key. A key that is too large to be an
// implied ordinary key is never ordinary.
func (s Dimensions) clusterKeys() []KeyPlan {
	implied := PlanKey(s.Sys, s.impliedKey())
	if s.BuiltIn { // The key comes from the cluster.
		return []KeyPlan{implied}
	}
	s.Keys = AnyKey
	others := slices.DeleteFunc(s.keyPlans(), func(k KeyPlan) bool { return k.Kind() == KeyOrdinary || k.Kind() == implied.Kind() })
	return append([]KeyPlan{implied}, others...)
}

func (s Dimensions) impliedKey() KeyKind {
	if s.BuiltIn {
		return KeyOrdinary
	}
	return DefaultClusterKey(s.Sys)
}

// workersMax is the most threads for which a device is planned.
func (s Dimensions) workersMax() int {
	if s.BuiltIn {
		return BuiltInWorkers
	}
	return PlannedWorkers
}

// clusterPlan returns a plan without its memory.
func (s Dimensions) clusterPlan(m Mode, key KeyKind) ClusterPlan {
	p := ClusterPlan{Key: key, Mode: m, Slowdown: m.Slowdown(), SharesKey: key.Traits().Shared}
	p.Implied = key == s.impliedKey() && m.Implied(s.BuiltIn)
	if !s.BuiltIn {
		p.KeyCells = uint64(RepeatedKeyCost(s.Sys) / CellCost)
	}
	return p
}

// wholePlans completes a plan for a whole proof. If the proof can use spare memory, a plan with that memory comes first.
// The memory is in whole mebibytes, as a device compares it with its limit.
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

// splitPlans returns the plans of a member in normal mode, and of a coordinator that begins alone in frugal mode.
func (w Workload) splitPlans(base Dimensions, key KeyKind) []ClusterPlan {
	member := base.clusterPlan(Mode{Split: true}, key)
	frugal := base.clusterPlan(Mode{Split: true, Frugal: true}, key)
	frugal.Even = ExceedsBlowup(base.Sys)
	for workers := 1; workers <= base.workersMax(); workers++ {
		z := w.dimensionsOf(&member, workers).ParticipantMemory(MaxLogShards) // The smallest shards have the most memory in their trees.
		z.Other += w.MemberBytes
		member.HostBytes = append(member.HostBytes, z.Bytes(0))
		// The memory of a block does not depend on the threads.
		member.BlockBytes, member.AllBlocksBytes = z.Bytes(1)-z.Bytes(0), z.Bytes(z.Blocks)-z.Bytes(0)
		z.Frugal = true
		frugal.HostBytes = append(frugal.HostBytes, z.Bytes(1))
	}
	return []ClusterPlan{member, frugal}
}

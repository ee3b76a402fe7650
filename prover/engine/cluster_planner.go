package engine

import (
	"slices"

	"rpp-node/prover/engine/stark"
)

// A proof can trade time for memory in several ways, and a cluster's scheduler must pick a way that fits the device.
// This file computes the list from which it picks. Each entry, a plan (ClusterPlan), has a kind of proving key, a mode,
// and the memory that they need for each number of threads. The main modes are:
//
//	normal   one device holds the whole low-degree extension (LDE)
//	frugal   it holds one block of the LDE's rows at a time, and recomputes the others
//	split    several devices, the members, share the rows
//
// One key and mode can appear in two plans for a whole proof on a CPU. With a peak of 1000 MiB and SpareBytes of
// 200 MiB, a plan with 1200 MiB comes first, and a plan with 1000 MiB follows.

// Workload describes the memory needs of a cluster's job. Throughout, workers is a device's number of threads.
type Workload struct {
	// Dimensions returns the dimensions from which a device with that many threads and that kind of key chooses its
	// mode.
	Dimensions func(workers int, key KeyKind) Dimensions
	// LoadBytes, if set, returns the memory of a device while it makes the key.
	LoadBytes func(workers int, key KeyKind) int64
	// SpareBytes, if set, is the further memory that a proof in normal mode uses if the device has it, for example to
	// keep its buffers for the next proof.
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
// The plans for a whole proof on a CPU are first, followed by those for a GPU and for a split.
func (w Workload) Plans() []ClusterPlan {
	base := w.Dimensions(1, KeyOrdinary) // for the properties that depend on neither the threads nor the key
	keys := base.clusterKeys()
	plans := w.usefulCPUPlans(base, keys)
	return append(plans, w.gpuAndSplitPlans(base, keys)...)
}

// usefulCPUPlans lists the plans for a whole proof on a CPU that save memory. They are in the order of
// Dimensions.Plans, by which a device chooses its mode. A device that is given the key of the first plan that fits
// therefore also chooses that plan's mode.
//
// The default key of a user's circuit has all its plans, because a device that holds that key can then keep it.
func (w Workload) usefulCPUPlans(base Dimensions, keys []KeyPlan) (plans []ClusterPlan) {
	for _, m := range CPUModes() {
		for i, key := range keys {
			isDefaultKey := i == 0 && !base.BuiltIn
			for _, p := range w.wholePlans(base.clusterPlan(m, key.Kind()), key) {
				if isDefaultKey || savesMemory(&p, plans) {
					plans = append(plans, p)
				}
			}
		}
	}
	return plans
}

// gpuAndSplitPlans lists the plans for a GPU and for a split, in the order of the keys.
func (w Workload) gpuAndSplitPlans(base Dimensions, keys []KeyPlan) (plans []ClusterPlan) {
	for _, key := range keys {
		// A GPU and a member of a split need a key that can supply every row of the LDE.
		if !key.Kind().Traits().ReadsAllRows {
			continue
		}
		if w.GPUBytes > 0 {
			// The first plan includes SpareBytes, if there are any.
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

// savesMemory reports whether a plan needs less memory than all earlier plans, for at least one number of threads. After
// a plan with the HostBytes {100, 120}, a plan with {90, 130} saves memory, but one with {100, 125} does not.
func savesMemory(p *ClusterPlan, earlier []ClusterPlan) bool {
	for i, bytes := range p.HostBytes {
		if !slices.ContainsFunc(earlier, func(e ClusterPlan) bool { return e.HostBytes[i] <= bytes }) {
			return true
		}
	}
	return false
}

// clusterKeys lists the keys that a device may make, beginning with the default key. An ordinary key, which stores the
// whole LDE of the preprocessed columns, is listed only if it is the default key (see DefaultClusterKey).
func (s Dimensions) clusterKeys() []KeyPlan {
	if s.BuiltIn { // The key comes from the cluster.
		return []KeyPlan{PlanKey(s.Sys, KeyOrdinary)}
	}
	first := PlanKey(s.Sys, DefaultClusterKey(s.Sys))
	s.Keys = AnyKey
	others := slices.DeleteFunc(s.keyPlans(), func(k KeyPlan) bool { return k.Kind() == KeyOrdinary || k.Kind() == first.Kind() })
	return append([]KeyPlan{first}, others...)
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
	if !s.BuiltIn {
		p.KeyCells = uint64(RepeatedKeyCost(s.Sys) / CellCost)
	}
	return p
}

// wholePlans fills in the memory of a plan for a proof that is not split. If the proof can use spare memory, a second
// plan that includes that memory comes first. Sizes are rounded up to whole mebibytes, because a device rounds likewise
// when it compares them with its limit.
func (w Workload) wholePlans(p ClusterPlan, key KeyPlan) []ClusterPlan {
	workersMax := w.Dimensions(1, p.Key).workersMax()
	withSpare := p
	p.HostBytes, withSpare.HostBytes = make([]int64, workersMax), make([]int64, workersMax)
	for i := range workersMax {
		workers := i + 1
		f := w.Dimensions(workers, p.Key).plan(p.Mode, key).Footprint
		var load, spare int64
		if w.LoadBytes != nil {
			load = w.LoadBytes(workers, p.Key)
		}
		if w.SpareBytes != nil && !p.Mode.HoldsPartialLDE() {
			spare = w.SpareBytes(f)
		}
		p.HostBytes[i] = Mebibytes(max(f.Peak, load)) << 20
		withSpare.HostBytes[i] = Mebibytes(max(f.Peak+spare, load)) << 20
	}
	if slices.Equal(withSpare.HostBytes, p.HostBytes) {
		return []ClusterPlan{p}
	}
	return []ClusterPlan{withSpare, p}
}

// splitPlans returns two plans: for a member in normal mode, and for a coordinator that begins alone in frugal mode.
func (w Workload) splitPlans(base Dimensions, key KeyKind) []ClusterPlan {
	member := w.memberPlan(base, base.clusterPlan(Mode{Split: true}, key))
	frugal := base.clusterPlan(Mode{Split: true, Frugal: true}, key)
	// A quotient with more chunks than the blow-up can be divided only in equal parts among all shards.
	frugal.Even = ExceedsBlowup(base.Sys)
	for workers := 1; workers <= base.workersMax(); workers++ {
		memory := w.memberMemory(&member, workers)
		memory.Frugal = true // It holds one block at a time, and the Merkle trees of all blocks.
		frugal.HostBytes = append(frugal.HostBytes, memory.Bytes(1))
	}
	return []ClusterPlan{member, frugal}
}

// memberPlan fills in the memory of a plan for a member in normal mode.
func (w Workload) memberPlan(base Dimensions, p ClusterPlan) ClusterPlan {
	for workers := 1; workers <= base.workersMax(); workers++ {
		memory := w.memberMemory(&p, workers)
		withoutBlocks := memory.Bytes(0)
		p.HostBytes = append(p.HostBytes, withoutBlocks)
		// The memory of a block does not depend on the threads.
		p.BlockBytes = memory.Bytes(1) - withoutBlocks
		p.AllBlocksBytes = memory.Bytes(memory.Blocks) - withoutBlocks
	}
	return p
}

// memberMemory predicts the memory of a member that follows a plan with that many threads. The result's Bytes(n) is
// the total for n blocks.
func (w Workload) memberMemory(p *ClusterPlan, workers int) ParticipantMemory {
	// Assume the largest number of shards, for which the Merkle trees need the most memory.
	memory := w.Dimensions(workers, p.Key).ParticipantMemory(MaxLogShards)
	memory.Other += w.MemberBytes
	return memory
}
